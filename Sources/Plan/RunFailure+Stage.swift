extension RunFailure {
  /// The stage; nil: before the first one.
  public var stage: Stage.ID? {
    get { stageName.flatMap(Stage.ID.init(rawValue:)) }
    set { stageName = newValue?.rawValue }
  }

  /// Makes a failure of a stage.
  public init(host: String? = nil, stage: Stage.ID? = nil, code: String, what: String, why: String, fix: String = "") {
    self.init(host: host, code: code, what: what, why: why, fix: fix)
    self.stage = stage
  }

  package init(host: String? = nil, stage: Stage.ID, code: FindingCode, what: String, why: String, fix: String = "") {
    self.init(host: host, stage: stage, code: code.rawValue, what: what, why: why, fix: fix)
  }
}
