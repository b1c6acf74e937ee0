import Ports
import Testing

@testable import starling

@Suite struct KeyFileTests {
    private static func line(_ head: String, _ digit: Character) -> String {
        "\(head):sha256:" + String(repeating: digit, count: 64)
    }

    private let anna = line("anna=read", "a")
    private let ben = line("ben=admin", "b")
    private let press = line("ingest@press-*", "c")

    private func revoke(_ key: String, in text: String) throws -> String {
        let file = KeyFile(Array(text.utf8))
        return String(decoding: try file.removing(try file.entry(called: key)).bytes, as: UTF8.self)
    }

    @Test func allElseKeepsItsBytes() throws {
        let text = "# anna, since May\r\n\(anna)\r\n\r\n\(ben), \(press)\r\n# \(anna)\r\n"
        #expect(try revoke("anna", in: text) == "# anna, since May\r\n\r\n\(ben), \(press)\r\n# \(anna)\r\n")
        #expect(try revoke("CCCCCCCC", in: text) == "# anna, since May\r\n\(anna)\r\n\r\n\(ben)\n# \(anna)\r\n")
    }

    @Test func aKeyThatIsListedTwiceGoesTwice() throws {
        #expect(try revoke("anna", in: "\(anna)\n\(ben)\n\(Self.line("admin", "a"))\n") == "\(ben)\n")
    }

    @Test func whatWouldNotRevokeExactlyOneKeyIsRefused() {
        let cases = [
            ("anna", anna, "the last key"), ("carl", "\(anna)\n\(ben)", "no key has"),
            ("a", "\(anna)\n\(ben)", "no key has"),
            ("anna", "\(anna)\n\(Self.line("anna=admin", "d"))", "2 keys match"),
            ("anna", "\(anna)\(ben)\n\(press)", "affect others"),
        ]
        for (key, text, words) in cases {
            let error = #expect(throws: Failure.self) { try revoke(key, in: text) }
            #expect(error?.description.contains(words) == true, "\(words)")
        }
    }
}
