import Ports
import Setup
import Telemetry
import Testing

/// Parsing of hand-edited key files.
@Suite struct KeyListTests {
    private static func digest(_ pair: String) -> String { String(repeating: pair, count: 32) }
    private static func line(_ head: String, _ pair: String) -> String { "\(head):sha256:\(digest(pair))" }

    @Test(arguments: [
        ("write:sha256:" + digest("0a"), "ignored: the text before the colon"),
        ("read:sha256:0a0a", "ignored: sha256: must be followed by 64"),
        ("read:sha256:" + digest("0a") + "0", "ignored: sha256: must be followed by 64"),
        ("read:sha256:" + digest("0a") + "read:sha256:0b", "two keys have no line break"),
        ("read:secret words", "ignored: the key is not"),
        ("ingest@H\u{FFFD}lle:sha256:" + digest("0a"), "ignored: it is not UTF-8 text"),
        ("oops", "ignored: the key is a word that can be guessed"),
    ]) func aBadLineCostsNoOther(_ bad: String, _ reason: String) {
        let good = [Self.line("read", "01"), Self.line("ingest@a*|b", "02"), Self.line("admin", "03")]
        let whole = KeyList(good.joined(separator: "\n"))
        #expect(whole.entries.count == 3 && whole.faults.isEmpty && whole.report == nil)
        for place in 0...good.count {
            var lines = good
            lines.insert(bad, at: place)
            let list = KeyList("# ours\r\n\r\n" + lines.joined(separator: "\r\n") + "\r\n")
            #expect(whole.entries.allSatisfy(list.entries.contains), "\(bad) at \(place)")
            #expect(list.faults.first?.line == place + 3)
            #expect(list.faults.first?.reason.hasPrefix(reason) == true, "\(list.faults)")
            #expect(list.report?.contains("secret") == false && list.report?.contains("0a0a") == false)
        }
    }

    /// `echo 'ingest@…' >> api-keys` after a last line without a line end.
    @Test(
        arguments: ["read", "ingest", "ingest@press-*|oven-1", "admin"],
        ["read", "ingest@aa:bb*", "admin", "ingest+read"])
    func whatWasAppendedWithoutALineEndCounts(_ first: String, _ second: String) {
        let apart = KeyList(Self.line("read", "00") + "\n" + Self.line(first, "aa") + "\n" + Self.line(second, "bb"))
        let together = KeyList(Self.line("read", "00") + "\n" + Self.line(first, "aa") + Self.line(second, "bb"))
        #expect(together.entries == apart.entries && apart.entries.count == 3 && apart.faults.isEmpty)
        #expect(together.faults.map(\.line) == [2])
    }

    @Test func aWordAloneInItsFileIsAKey() {
        #expect(KeyList("oops\n").entries.count == 1)
        #expect(KeyList("oops\n").faults.isEmpty)
        #expect(KeyList("read:oops\nadmin:other").entries.count == 2)
    }

    @Test func aFileOfNoKeysHasNoEntries() {
        for text in ["", "\n\n", "# none\n", "postgres://a:b@c:5432/d", "read:sha256:1\nread:sha256:2"] {
            #expect(KeyList(text).entries.isEmpty, "\(text)")
        }
    }

    @Test func whatIsTooMuchIsCut() {
        let many = KeyList(String(repeating: "read:a-key-of-twenty-characters\n", count: 1_030))
        #expect(many.entries.count == 1_024 && many.faults.map(\.line) == [1_025])
        let wrong = KeyList(String(repeating: "x:y\n", count: 1_000))
        #expect(wrong.report?.hasSuffix("; and 995 more") == true)
    }

    // MARK: While a node runs

    private static let first = [line("read", "01"), line("ingest", "02"), line("admin", "03")]

    private func look(_ changes: inout KeyChanges, _ lines: [String]) -> KeyChanges.Finding {
        changes.look(at: KeyList(lines.joined(separator: "\n")))
    }

    @Test func aLineIsRevokedAlsoWhereAnotherIsWrong() {
        let start = KeyList(Self.first.joined(separator: "\n")).entries
        var changes = KeyChanges(start)
        #expect(look(&changes, Self.first) == .same(faults: nil))
        let revoked = ["read:sha256:01"] + Self.first.dropFirst(2)
        #expect(look(&changes, revoked) == .same(faults: nil), "half a file may be all that is written yet")
        guard case .new([start[2]], let faults?) = look(&changes, revoked) else {
            return #expect(Bool(false), "the second key is still in force")
        }
        #expect(faults.hasPrefix("line 1: "))
        #expect(look(&changes, revoked) == .same(faults: faults))
        #expect(look(&changes, Self.first) == .new(start, faults: nil), "a file without faults counts at once")
    }

    @Test func aFileBeingWrittenRevokesNoKey() {
        let text = Self.first.joined(separator: "\n")
        let start = KeyList(text).entries
        var changes = KeyChanges(start)
        for count in stride(from: 100, to: text.utf8.count, by: 7) where !text.prefix(count).hasSuffix("\n") {
            let half = KeyList(String(text.prefix(count)))
            guard !half.faults.isEmpty else { continue }
            #expect(changes.look(at: half) == .same(faults: nil), "\(count)")
        }
        #expect(changes.look(at: KeyList(text)) == .same(faults: nil))
    }

    @Test func aFileOfNoKeysChangesNothing() {
        let start = KeyList(Self.first.joined(separator: "\n")).entries
        var changes = KeyChanges(start)
        for lines in [[], ["# gone"], ["read:sha256:1"], ["oops"]] {
            for _ in 0..<3 {
                guard case .unusable = look(&changes, lines) else {
                    #expect(Bool(false), "\(lines) counts")
                    continue
                }
            }
        }
        #expect(look(&changes, Self.first) == .same(faults: nil))
    }

    @Test func aShortKeyIsTakenAtTheStartAlone() {
        let short = KeyList("read:short\n" + Self.first[2]).entries
        var changes = KeyChanges(short)
        #expect(look(&changes, ["read:short", Self.first[2]]) == .same(faults: nil))
        var later = KeyChanges([short[1]])
        for _ in 0..<2 { _ = look(&later, ["read:short", Self.first[2]]) }
        guard case .same(let faults?) = look(&later, ["read:short", Self.first[2]]) else {
            return #expect(Bool(false), "it counts")
        }
        #expect(faults.hasPrefix("line 1: ") && !faults.contains("short\n"))
    }
}
