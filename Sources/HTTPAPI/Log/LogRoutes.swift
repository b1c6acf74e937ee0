import Formats
import Foundation
import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Reports
import Telemetry

/// The log of a place, and its signing.
struct LogRoutes {
    private static let policy =
        "default-src 'none'; style-src \(SignInPage.source(Document.style)); img-src data:; frame-ancestors 'none'"
    private static let formats = [
        "json": MediaType.json, "html": "text/html", "csv": "text/csv", "signed": MediaType.json,
    ]

    let handlers: Handlers

    /// `GET /report`.
    func get(_ call: Call) async throws -> Answer {
        let query = try call.query()
        var request = try LogRequest(handlers) { query.text($0) }
        let preferred = MediaType.preferred(of: [MediaType.json, "text/html", "text/csv"], by: call.headers[.accept])
        guard let type = query.text("format").map({ Self.formats[$0] }) ?? preferred else {
            throw Problem.badParameter("format", "must be json, html, csv or signed")
        }
        let locale = query.text("locale") ?? call.headers[.acceptLanguage] ?? "en"
        let (language, wantsFile) = (
            Language(preferredIn: query.text("language") ?? locale), query.text("format") == "signed"
        )
        guard let entry = try await request.signature() else {
            guard !wantsFile else { throw Problem.notFound("this log is not signed: check the place and the month") }
            let report = try await request.knownReport()
            return Self.answer(Self.text(of: report, as: type, in: language, locale), as: type, named: report.fileName)
        }
        guard let file = SignedLog.file(of: entry), let digest = entry.link,
            let signed = try? JSONDecoder().decode(SignedLog.self, from: Data(file))
        else {
            throw Problem(
                kind: .conflict,
                detail:
                    "the signed log does not match its digest: restore a backup, or ask for fewer days with `from` and `to`"
            )
        }
        if wantsFile { return Self.answer(file, as: type, named: "") }
        (request.span, request.clock) = (entry.span, signed.clock)
        let addenda = Addenda(to: signed.marks, in: try await request.report())
        let text =
            type == MediaType.json
            ? signed.json(digest: digest, addenda)
            : signed.document(in: language, isSheet: type == "text/csv", digest: digest, addenda)
        return Self.answer(text, as: type, named: addenda.rest.fileName)
    }

    /// `POST /report/sign`.
    func sign(_ call: Call) async throws -> Answer {
        let body = try await handlers.journalBody(
            call, ["place", "month", "time_zone"], #"{"place":"Cold store","month":"2026-11"}"#)
        let request = try LogRequest(handlers) { name throws(Problem) in try body.text(name) }
        guard request.areas == nil else { throw Problem.otherPlaces }
        guard request.span.upperBound <= request.node.receiptTime() else {
            throw JSONObject.bad("month", "must be one that is over")
        }
        let signedAlready = Problem(
            kind: .conflict, detail: "this log is signed already: a note that is dated in its month becomes an addendum"
        )
        guard try await request.signature() == nil else { throw signedAlready }
        let report = try await request.knownReport()
        let signed = SignedLog(report, by: try call.author(try body.text("by")))
        guard case let file = Array(try JSONEncoder().encode(signed)), file.count <= SignedLog.bytesMax
        else {
            throw Problem(kind: .conflict, detail: "this log is too long: sign those of smaller places")
        }
        var entry = JournalEntry(.signature, Alarm.Remark(by: signed.by, at: report.made, note: ""))
        let digest = SignedLog.digest(of: file)
        (entry.place, entry.span, entry.link, entry.body) = (
            request.place, request.span, digest, GzipEncoder.encode(file)
        )
        let area = Place(request.place ?? "")
        entry.id = SignedLog.digest(
            of: Array((report.monthText + (PlaceTree(handlers.plant.plant)[area]?.id ?? area.text)).utf8))
        _ = try await handlers.added(entry)
        guard try await request.signature()?.link == digest else { throw signedAlready }
        return Self.answer(JSONWriter.object { signed.write(digest: digest, to: &$0) }, as: MediaType.json, named: "")
    }

    /// `DELETE /devices/{id}`. It leaves a line in the logs of the places in which the device was.
    func deleteDevice(_ call: Call) async throws -> Answer {
        let (device, node, plant) = (try Handlers.device(of: call), handlers.node, handlers.plant)
        let remark = Alarm.Remark(by: call.caller.name, at: node.receiptTime(), note: "")
        let existed = try await handlers.asking { () async throws(StoreError) in
            let lines = try await DeletionLines.of(
                try await node.fleet.device(device), remark, in: plant, first: node.archive.firstReading)
            return try await node.fleet.delete(device, leaving: lines)
        }
        guard existed else { throw Handlers.unknownDevice }
        return Answer(.noContent)
    }

    private static func text(of report: Report, as type: String, in language: Language, _ locale: String) -> [UInt8] {
        guard type != MediaType.json else { return ReportJSON(report: report).whole.bytes }
        let document = report.document(in: language, isSheet: type == "text/csv")
        let tag = locale.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }.prefix(
            HTTPLimits.localeBytesMax)
        let comma = Locale(identifier: String(tag)).decimalSeparator == ","
        return type == "text/csv" ? document.csv(decimalComma: comma) : Array(document.html(decimalComma: comma).utf8)
    }

    private static func answer(_ text: [UInt8], as type: String, named name: String) -> Answer {
        var headers: HTTPFields = [.contentType: type, .cacheControl: "no-store"]
        if type == "text/html" { (headers[.contentType], headers[.contentSecurityPolicy]) = (MediaType.html, policy) }
        if type == "text/csv" {
            (headers[.contentType], headers[.contentDisposition]) = (
                MediaType.csv, #"attachment; filename="\#(name).csv""#
            )
        }
        return Answer(headers: headers, body: .buffer(ByteBuffer(bytes: text)))
    }
}
