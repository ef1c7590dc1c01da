import Testing

@testable import QuorateDiagnosis

@Suite struct HTMLTests {
  @Test func `Text that is interpolated never becomes markup`() {
    let name = #"<b a="1" c='2'>&"#
    let inner: HTML = "<i>\(name)</i>"
    #expect(("<p>\(inner)</p>" as HTML).text == "<p><i>&#60;b a=&#34;1&#34; c=&#39;2&#39;&#62;&#38;</i></p>")
  }
}
