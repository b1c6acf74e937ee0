import Formats
import Telemetry
import Testing

@Suite struct SeriesNameTests {
    private func name(_ family: String, _ instance: String = "") throws -> String {
        try #require(SeriesName.metric(family: family, instance: .init(instance))).text
    }

    private func letters(_ count: Int) -> String { String(repeating: "x", count: count) }

    @Test func aNameThatFitsIsKept() throws {
        #expect(try name("apower", "switch:0") == "apower[switch:0]")
        #expect(try name(letters(Metric.utf8CountMax)) == letters(Metric.utf8CountMax))
        #expect(try name(letters(Metric.utf8CountMax - 3), "a") == letters(Metric.utf8CountMax - 3) + "[a]")
        #expect(SeriesName.metric(family: "", instance: .init("a")) == nil)
        #expect(SeriesName.metric(family: "t", instance: .init("a\tb")) == nil)
    }

    /// Stored series depend on these digits.
    @Test func aLongNameStaysInItsFamilyAndEndsWithAFixedHash() throws {
        #expect(try name(letters(300)) == letters(Metric.utf8CountMax - 17) + "~1e68a55bff098fde")
        #expect(try name("disk", letters(300)) == "disk[" + letters(Metric.utf8CountMax - 23) + "~1e68a55bff098fde]")
        let families = try ["a", "eth0", letters(300)].map { try name(letters(300), $0).prefix { $0 != "[" } }
        #expect(Set(families).count == 1)
    }

    @Test(arguments: ["x", "é", "温", "🐄"])
    func namesOfAllLengthsStayValidAndDistinct(_ letter: String) throws {
        let texts = stride(from: 1, to: 150, by: 4).map { String(repeating: letter, count: $0) }
        let names = try texts.flatMap { family in try (texts + [""]).map { try name(family, $0) } }
        #expect(Set(names).count == names.count)
        #expect(!names.contains { $0.unicodeScalars.contains("\u{FFFD}") })
    }
}
