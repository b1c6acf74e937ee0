import Foundation
import Testing

/// Compares the errors and warnings in the Swift source with the catalogue by which the page words them in German
/// (docs/develop/decisions/0056).
@Suite struct QuotedWordsTests {
    private struct Entry {
        let english: String
        let german: String
    }

    private static let folder = "Sources/Dashboard/words/de-quoted"
    /// Its texts come from the operating system and from libraries.
    private static let foreignFile = "libraries.js"

    private static let sources = Result { try QuotedSources.read() }

    private static func entries(in files: [String]) throws -> [Entry] {
        try files.flatMap { file in
            let texts = SwiftTexts.all(in: try Repository.read("\(folder)/\(file)")).map(\.template)
            return stride(from: 1, to: texts.count, by: 2).map { Entry(english: texts[$0 - 1], german: texts[$0]) }
        }
    }

    /// A template may add values at either end, where the source joins texts, and may begin with one field's name.
    private static func core(of template: String) -> Substring {
        var text = template[...]
        if text.hasPrefix("`"), !text.hasPrefix("`{}`") { text = text.drop { $0 != " " }.dropFirst() }
        while text.hasPrefix("{}") || text.hasPrefix(" ") { text = text.dropFirst(text.first == " " ? 1 : 2) }
        while text.hasSuffix("{}") || text.hasSuffix(" ") { text = text.dropLast(text.last == " " ? 1 : 2) }
        return text
    }

    @Test func everyTemplateIsStillInTheCode() throws {
        let known = Set(try Self.sources.get().flatMap(\.texts).map { Self.core(of: $0.template) })
        let entries = try Self.entries(in: Repository.files(in: Self.folder).filter { $0 != Self.foreignFile })
        try #require(entries.count > 500)
        let gone = entries.map(\.english).filter { !known.contains(Self.core(of: $0)) }
        #expect(gone.isEmpty, "change or remove these in \(Self.folder):\n\(gone.joined(separator: "\n"))")
    }

    @Test func everyErrorHasItsGerman() throws {
        let known = Set(try Self.entries(in: Repository.files(in: Self.folder)).map { Self.core(of: $0.english) })
        let errors = try Self.sources.get().flatMap { file in file.errors.map { (path: file.path, template: $0) } }
        try #require(errors.count > 500)
        let lacking = errors.filter { !known.contains(Self.core(of: $0.template)) }
            .map { "\($0.path): \($0.template.debugDescription)" }
        let advice = "translate these in \(Self.folder), or exempt them in QuotedSources.swift"
        #expect(lacking.isEmpty, "\(advice):\n\(lacking.joined(separator: "\n"))")
    }

    @Test func everyExemptionIsNeeded() throws {
        #expect(QuotedSources.idleExemptions(in: try Self.sources.get()) == [])
    }

    @Test func translationsPlaceEachValueOnce() throws {
        let entries = try Self.entries(in: Repository.files(in: Self.folder))
        #expect(Dictionary(grouping: entries, by: \.english).filter { $1.count > 1 }.keys.sorted() == [])
        let values = try Repository.read("Sources/Dashboard/words/de-values.js")
        let kinds = Set(values.matches(of: /\n  ([a-z]+)(?:: \(|,\n)/).map(\.1) + ["text", "either"])
        let wrong = entries.filter { entry in
            let places = entry.german.split(separator: "{", omittingEmptySubsequences: false).dropFirst()
                .map { $0.prefix { $0 != "}" }.split(separator: ":", omittingEmptySubsequences: false) }
                .filter { $0[0].allSatisfy(\.isNumber) }
            let numbers = places.compactMap { Int($0[0]) } + (0..<places.count { $0[0].isEmpty })
            let count = entry.english.components(separatedBy: "{}").count - 1
            return numbers.sorted() != Array(0..<count) || !places.allSatisfy { $0.count == 1 || kinds.contains($0[1]) }
        }
        #expect(wrong.map(\.english) == [], "a value is lost, or its kind is not in de-values.js")
    }

    @Test func theReaderFindsTemplatesAndTheirCalls() {
        let source = ##"""
            // "no text"
            throw .bad("name", "has \(count + (a ? 1 : 2)) of \(all ?? "them all"), "
                + "not \"one\"")
            logger.error(#"like {"a":\#(1)}"#)
            """##
        let texts = SwiftTexts.all(in: source)
        #expect(texts.map(\.template) == ["name", "them all", "has {} of {}, not \"one\"", #"like {"a":{}}"#])
        #expect(texts.map(\.calls) == [[".bad"], [".bad"], [".bad"], ["logger.error"]])
    }
}
