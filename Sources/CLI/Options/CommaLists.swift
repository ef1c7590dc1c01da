extension String {
  /// What is between commas, without the spaces around it.
  var partsBetweenCommas: [String] {
    split(separator: ",").map { String($0.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()) }
      .filter { !$0.isEmpty }
  }
}

extension [String] {
  /// Values that were given one by one, with commas in between, or both (`a,b c`). A value that names nothing stays, so
  /// that it is refused as it was given.
  var separatedAtCommas: [String] { flatMap { $0.partsBetweenCommas.isEmpty ? [$0] : $0.partsBetweenCommas } }
}
