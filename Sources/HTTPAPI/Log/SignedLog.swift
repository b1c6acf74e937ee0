import Formats
import Foundation
import HTTPServer
import Platform
import Ports
import Reports
import Telemetry

/// A month's log as it was signed, in every form (docs/develop/decisions/0075). Its file is stored: never rename a member.
package struct SignedLog: Codable {
    struct Wording: Codable {
        let title: String
        let page: String
        let sheet: String
    }

    package static let bytesMax = 128 << 20

    package let place: String?
    package let month: String
    package let by: String
    package let at: String
    /// The offsets from UTC in microseconds, each after the time from which it held.
    private let offsets: [[Int64]]
    private let json: String
    private let wordings: [String: Wording]
    let marks: LogMarks

    init(_ report: Report, by author: String) {
        (place, month, by, at) = (report.place, report.monthText, author, report.made.description)
        offsets = report.clock.changes(in: report.span).map { [$0.time.microseconds, $0.offset] }
        (json, marks) = (String(decoding: ReportJSON(report: report).whole.bytes, as: UTF8.self), LogMarks(report))
        wordings = Language.allCases.reduce(into: [:]) { all, language in
            let (page, comma) = (report.document(in: language, isSheet: false), language.marks(".") == ",")
            let sheet = report.document(in: language, isSheet: true).csv(decimalComma: comma)
            all[language.rawValue] = Wording(
                title: page.title, page: page.sections(decimalComma: comma),
                sheet: String(decoding: sheet, as: UTF8.self))
        }
    }

    package static func digest(of file: [UInt8]) -> String { HexText.text(of: SHA256.hash(file)) }

    /// - Returns: nil unless the entry's body is the file that was signed.
    static func file(of entry: JournalEntry) -> [UInt8]? {
        (try? GzipDecoder.decode(entry.body, limitBytes: bytesMax)).flatMap { digest(of: $0) == entry.link ? $0 : nil }
    }

    var clock: LocalClock {
        let changes = offsets.map {
            LocalClock.Change(time: Instant(microseconds: $0.first ?? 0), offset: $0.last ?? 0)
        }
        return LocalClock(first: changes.first?.offset ?? 0, changes: changes)
    }

    func write(digest: String, to json: inout JSONWriter) {
        json.member("by", by)
        json.member("at", at)
        json.member("digest", digest)
    }

    func json(digest: String, _ addenda: Addenda) -> [UInt8] {
        let more = JSONWriter.object { json in
            json.key("signed")
            json.object { write(digest: digest, to: &$0) }
            json.key("addenda")
            ReportJSON.write(addenda, to: &json)
        }
        return Array(json.utf8.dropLast()) + Array(",".utf8) + more.dropFirst()
    }

    func document(in say: Language, isSheet: Bool, digest: String, _ addenda: Addenda) -> [UInt8] {
        let (kept, comma) = (wordings[say.rawValue] ?? wordings[Language.english.rawValue], say.marks(".") == ",")
        var document = Document(kept?.title ?? month, in: say)
        document.tables = addenda.tables(in: say)
        let (name, time) = (by == "anybody" ? say("anybody") : by, Instant(rfc3339: at).map(clock.minute) ?? at)
        document.remarks = [
            say(
                "Signed by \(name) on \(time). Addenda at the end: \(document.tables.reduce(0) { $0 + $1.rows.count })."
            ),
            say("Digest (SHA-256): \(digest)"),
        ]
        return isSheet
            ? document.csv(decimalComma: comma, after: Array((kept?.sheet ?? "").utf8))
            : Array(document.html(decimalComma: comma, around: kept?.page ?? "").utf8)
    }
}
