internal import CLibYAML

/// A value of a YAML text as it is written there: nothing is resolved, and no key is looked at.
struct YAMLNode {
  enum Content {
    /// A text; `isPlain` is false if it has quotes or is a block.
    case scalar(String, isPlain: Bool)
    case sequence([YAMLNode])
    case mapping([(key: YAMLNode, value: YAMLNode)])
    case alias
  }

  var content: Content
  var place: YAMLPlace
  /// The expanded tag; empty if there is none. A quoted scalar has the string tag.
  var tag: String
  var anchor: String?
}

/// A line and a column, both from 1.
struct YAMLPlace {
  var line: Int
  var column: Int

  fileprivate init(_ mark: yaml_mark_t) {
    line = Int(mark.line) + 1
    column = Int(mark.column) + 1
  }
}

/// Why a text is not read.
enum YAMLFault: Error {
  /// A syntax error: libyaml's message, and the start of the construct that it was parsing.
  case syntax(problem: String, place: YAMLPlace, context: String, opening: YAMLPlace?)
  /// It has a character that YAML forbids.
  case character(problem: String)
  /// A list or mapping is nested deeper than ``DocumentReader/depthLimit``.
  case tooDeep(YAMLPlace)
  case noMemory
}

/// The documents of a YAML text, one after the other, read by libyaml.
final class YAMLDocuments {
  /// libyaml keeps pointers to both, so neither may move.
  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let text: UnsafeMutableBufferPointer<UInt8>
  private let isReady: Bool

  /// Creates a parser for UTF-8 text.
  init(_ bytes: [UInt8]) {
    text = .allocate(capacity: bytes.count)
    _ = text.initialize(from: bytes)
    parser = .allocate(capacity: 1)
    parser.initialize(to: yaml_parser_t())
    isReady = yaml_parser_initialize(parser) == 1
    guard isReady else { return }
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    yaml_parser_set_input_string(parser, text.baseAddress, text.count)
  }

  deinit {
    if isReady { yaml_parser_delete(parser) }
    parser.deallocate()
    text.deallocate()
  }

  /// The value of the next document; nil after the last one.
  func next() throws(YAMLFault) -> YAMLNode? {
    while true {
      switch try read() {
      case .end: return nil
      case .documentStart:
        guard case .node(let node) = try read() else { return nil }
        let root = try complete(node, depth: 1)
        // The document's end. If something else is there, it is an error in this document.
        _ = try read()
        return root
      case .node, .close, .other: continue
      }
    }
  }

  private enum Event {
    case documentStart
    /// A scalar, or the start of a list or a mapping.
    case node(YAMLNode)
    /// The end of a list or a mapping.
    case close
    case end
    case other
  }

  /// Reads the children of a list or a mapping.
  private func complete(_ node: YAMLNode, depth: Int) throws(YAMLFault) -> YAMLNode {
    var node = node
    switch node.content {
    case .scalar, .alias: return node
    case .sequence:
      guard depth <= DocumentReader.depthLimit else { throw .tooDeep(node.place) }
      var elements: [YAMLNode] = []
      while case .node(let element) = try read() { elements.append(try complete(element, depth: depth + 1)) }
      node.content = .sequence(elements)
    case .mapping:
      guard depth <= DocumentReader.depthLimit else { throw .tooDeep(node.place) }
      var entries: [(key: YAMLNode, value: YAMLNode)] = []
      while case .node(let beginning) = try read() {
        let key = try complete(beginning, depth: depth + 1)
        guard case .node(let value) = try read() else { break }
        entries.append((key: key, value: try complete(value, depth: depth + 1)))
      }
      node.content = .mapping(entries)
    }
    return node
  }

  private func read() throws(YAMLFault) -> Event {
    guard isReady else { throw .noMemory }
    var event = yaml_event_t()
    guard yaml_parser_parse(parser, &event) == 1 else { throw fault }
    defer { yaml_event_delete(&event) }
    let place = YAMLPlace(event.start_mark)
    switch event.type {
    // After the end of the stream, libyaml returns no event.
    case YAML_NO_EVENT, YAML_STREAM_END_EVENT: return .end
    case YAML_DOCUMENT_START_EVENT: return .documentStart
    case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: return .close
    case YAML_ALIAS_EVENT: return .node(YAMLNode(content: .alias, place: place, tag: "", anchor: nil))
    case YAML_SCALAR_EVENT:
      let scalar = event.data.scalar
      let bytes = UnsafeBufferPointer<UInt8>(start: scalar.value, count: Int(scalar.length))
      let content = YAMLNode.Content.scalar(
        String(decoding: bytes, as: UTF8.self), isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE)
      let tag = scalar.quoted_implicit != 0 ? "tag:yaml.org,2002:str" : Self.text(scalar.tag) ?? ""
      return .node(YAMLNode(content: content, place: place, tag: tag, anchor: Self.text(scalar.anchor)))
    case YAML_SEQUENCE_START_EVENT:
      let start = event.data.sequence_start
      let tag = start.implicit != 0 ? "" : Self.text(start.tag) ?? ""
      return .node(YAMLNode(content: .sequence([]), place: place, tag: tag, anchor: Self.text(start.anchor)))
    case YAML_MAPPING_START_EVENT:
      let start = event.data.mapping_start
      let tag = start.implicit != 0 ? "" : Self.text(start.tag) ?? ""
      return .node(YAMLNode(content: .mapping([]), place: place, tag: tag, anchor: Self.text(start.anchor)))
    default: return .other
    }
  }

  /// libyaml's error after a failed parse.
  private var fault: YAMLFault {
    let state = parser.pointee
    let problem = state.problem.map { String(cString: $0) } ?? ""
    switch state.error {
    case YAML_MEMORY_ERROR: return .noMemory
    case YAML_READER_ERROR: return .character(problem: problem)
    default:
      let context = state.context.map { String(cString: $0) }
      return .syntax(
        problem: problem, place: YAMLPlace(state.problem_mark), context: context ?? "",
        opening: context.map { _ in YAMLPlace(state.context_mark) })
    }
  }

  private static func text(_ pointer: UnsafeMutablePointer<yaml_char_t>?) -> String? {
    pointer.map { String(cString: $0) }
  }
}
