import Foundation
import Testing

/// Finds the texts that a catalogue lacks (docs/develop/decisions/0056).
@Suite struct WordsTests {
    /// Reads the string literals of Swift and JavaScript, with `{}` in the place of each value.
    private struct Literals {
        let bytes: [UInt8]

        init(_ text: String) { bytes = Array(text.utf8) }

        /// - Parameter start: The index of the opening quote.
        func literal(at start: Int) -> (text: String, end: Int) {
            var (text, index) = ([UInt8](), start + 1)
            while index < bytes.count, bytes[index] != bytes[start] {
                if bytes[index...].starts(with: (bytes[start] == UInt8(ascii: "`") ? "${" : "\\(").utf8) {
                    text += "{}".utf8
                    index = end(ofBracketAt: index + 1)
                } else {
                    if bytes[index] == UInt8(ascii: "\\") { index += 1 }
                    text.append(bytes[index])
                }
                index += 1
            }
            return (String(decoding: text, as: UTF8.self), index)
        }

        func end(ofBracketAt start: Int) -> Int {
            var index = start + 1
            while index < bytes.count, !")}".utf8.contains(bytes[index]) {
                if "\"`".utf8.contains(bytes[index]) {
                    index = literal(at: index).end
                } else if "({".utf8.contains(bytes[index]) {
                    index = end(ofBracketAt: index)
                }
                index += 1
            }
            return index
        }

        /// The index after each place where a word begins with `text`.
        func ends(of text: String) -> [Int] {
            let first = text.utf8.first
            return bytes.indices.dropFirst().filter {
                bytes[$0] == first && " \n([{".utf8.contains(bytes[$0 - 1]) && bytes[$0...].starts(with: text.utf8)
            }.map { $0 + text.utf8.count }
        }

        /// The index of the quote that follows, after white space.
        func quote(from index: Int) -> Int? {
            bytes[index...].firstIndex { $0 > UInt8(ascii: " ") }.flatMap { bytes[$0] == UInt8(ascii: "\"") ? $0 : nil }
        }

        func arguments(of call: String) -> [String] { ends(of: call).compactMap(quote).map { literal(at: $0).text } }

        /// The singular and the plural of each call such as `counted(devices, "device")`.
        var countedWords: [String] {
            ends(of: "counted(").flatMap { start -> [String] in
                let call = String(decoding: bytes[start..<end(ofBracketAt: start - 1)], as: UTF8.self)
                guard let words = call.firstMatch(of: /, "([^"]+)"(?:, "([^"]+)")?$/) else { return [] }
                return [String(words.1), words.2.map(String.init) ?? words.1 + "s"]
            }
        }

        /// The members of a dictionary.
        var pairs: [(key: String, value: String)] {
            var (texts, index) = ([String](), 0)
            while let start = bytes[index...].firstIndex(of: UInt8(ascii: "\"")) {
                let (text, end) = literal(at: start)
                texts.append(text)
                index = end + 1
            }
            return stride(from: 1, to: texts.count, by: 2).map { (texts[$0 - 1], texts[$0]) }
        }
    }

    private func files(in folder: String, ending: String) throws -> [Literals] {
        try FileManager.default.subpathsOfDirectory(atPath: Repository.root.appending(path: folder).path)
            .filter { $0.hasSuffix(ending) && !$0.lowercased().contains("language") && $0 != "Wording.swift" }
            .map { Literals(try Repository.read("\(folder)/\($0)").replacing(/(?m)^import .*$/, with: "")) }
    }

    private func expect(_ used: [String], in catalogue: [Literals]) {
        let pairs = catalogue.flatMap(\.pairs)
        #expect(Set(used).subtracting(pairs.map(\.key)).sorted() == [])
        #expect(Set(pairs.map(\.key)).count == pairs.count, "a text is there twice")
        let places = { (text: String) in text.utf8.count { $0 == UInt8(ascii: "{") } }
        #expect(pairs.filter { places($0.key) != places($0.value) }.map(\.key) == [], "a value is lost")
    }

    @Test func messagesAndReportsHaveAllWordsInGerman() throws {
        let used = try Repository.swiftFiles(in: "Sources").filter { !$0.path.contains("/Words/") }
            .flatMap { Literals($0.text).arguments(of: "say(") }
        try #require(used.count > 100)
        expect(used, in: try files(in: "Sources/Telemetry/Words", ending: ".swift"))
    }

    /// Some sentences are put together from pieces, so one may lack a few of its runs of three words.
    @Test func theTemplatesOfSystemAlarmsAreStillInTheCode() throws {
        func triples(_ text: String) -> [String] {
            let words = text.utf8.split { !(97...122).contains($0 | 32) }.map { String(decoding: $0, as: UTF8.self) }
            return words.indices.dropLast(2).map { words[$0...$0 + 2].joined(separator: " ") }
        }
        let sources = try Repository.swiftFiles(in: "Sources").filter {
            $0.text.contains("Trouble(") || $0.text.contains("noteLoss(")
        }
        let known = Set(sources.flatMap { triples($0.text) })
        let gone = Literals(try Repository.read("Sources/Telemetry/Words/German+Troubles.swift")).pairs.map(\.key)
            .filter {
                let own = $0.split(separator: "{}").flatMap { triples(String($0)) }
                return own.count { !known.contains($0) } > ($0.contains("{}") ? 2 : 0)
            }
        #expect(gone == [])
    }

    @Test func thePageHasAllWordsInGerman() throws {
        let used = try files(in: "Sources/Dashboard", ending: ".js").flatMap { file in
            file.arguments(of: "t(") + file.ends(of: "t`").map { file.literal(at: $0 - 1).text } + file.countedWords
        }
        try #require(used.count > 1_000)
        expect(used, in: try files(in: "Sources/Dashboard/words/de", ending: ".js"))
    }
}
