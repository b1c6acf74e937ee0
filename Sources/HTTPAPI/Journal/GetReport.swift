import Formats
import Foundation
import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Reports
import Telemetry

/// `GET /report`: the log of a place for one month.
extension Handlers {
    private static let reportPolicy =
        "default-src 'none'; style-src \(SignInPage.source(Document.style)); img-src data:; frame-ancestors 'none'"

    func getReport(_ call: Call) async throws -> Answer {
        let query = try call.query()
        let now = node.receiptTime()
        guard let time = query.text("month").map({ Instant(rfc3339: $0 + "-15T00:00:00Z") }) ?? now,
            recordableTimes.contains(time)
        else {
            throw Problem.badParameter("month", "must be like 2026-11, and at most a year ahead")
        }
        guard let clock = query.text("time_zone").map({ FileZone($0)?.clock(around: time) }) ?? node.archive.localClock
        else {
            throw Problem.badParameter("time_zone", "must be like Europe/Berlin or UTC+1")
        }
        let formats = ["json": MediaType.json, "html": "text/html", "csv": "text/csv"]
        let preferred = MediaType.preferred(of: [MediaType.json, "text/html", "text/csv"], by: call.headers[.accept])
        guard let type = query.text("format").map({ formats[$0] }) ?? preferred else {
            throw Problem.badParameter("format", "must be json, html or csv")
        }
        let place = query.text("place").flatMap { Place($0) == Place("") ? nil : today($0) }
        func isVisible(_ one: Borrowing) -> Bool { (node as? PlaceView)?.has(one.place.map(Place.init)) ?? true }
        if let area = place.map(Place.init), !node.names.places.contains(where: { area.contains($0.value) }),
            !plant.plant.borrowings(from: area).contains(where: isVisible)
        {
            throw Problem.notFound("no device is in this place: /names lists the places")
        }
        var report = try await asking { () async throws(StoreError) in
            try await ReportWriter(node, plant: plant).report(of: place, around: time, on: clock)
        }
        report.borrowings = report.borrowings.filter(isVisible)
        var answer =
            type == MediaType.json
            ? Answer(json: ReportJSON(report: report).whole)
            : document(of: report, isSheet: type == "text/csv", query, call)
        answer.headers[.cacheControl] = "no-store"
        return answer
    }

    private func document(of report: Report, isSheet: Bool, _ query: Query, _ call: Call) -> Answer {
        let locale = query.text("locale") ?? call.headers[.acceptLanguage] ?? "en"
        let document = report.document(in: Language(preferredIn: query.text("language") ?? locale), isSheet: isSheet)
        let tag = locale.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }.prefix(
            HTTPLimits.localeBytesMax)
        let comma = Locale(identifier: String(tag)).decimalSeparator == ","
        guard isSheet else {
            var answer = Answer(
                headers: [.contentType: MediaType.html],
                body: .buffer(ByteBuffer(string: document.html(decimalComma: comma))))
            answer.headers[.contentSecurityPolicy] = Self.reportPolicy
            return answer
        }
        return Answer(
            headers: [
                .contentType: MediaType.csv,
                .contentDisposition: #"attachment; filename="log-\#(report.monthText).csv""#,
            ],
            body: .buffer(ByteBuffer(bytes: document.csv(decimalComma: comma))))
    }
}

private struct ReportJSON {
    let report: Report

    var whole: JSONWriter {
        var json = JSONWriter(capacity: 64 << 10)
        json.object { json in
            json.member("place", report.place)
            json.member("month", report.monthText)
            json.member("from", report.month.lowerBound.description)
            json.member("to", report.month.upperBound.description)
            json.key("incomplete")
            json.value(report.isCut)
            json.key("series")
            json.array(report.series) { write($1.log, of: $1.series, to: &$0) }
            json.key("alarms")
            json.array(report.alarms) { $0.write($1, at: report.made, names: report.names) }
            for (name, kind) in [("notes", JournalEntry.Kind.note), ("work", .work)] {
                json.key(text: name)
                json.array(report.entries.filter { $0.kind == kind }) { $0.write($1) }
            }
            let stored = report.entries.filter { [.strike, .deletion, .replacement].contains($0.kind) }
            json.key("corrections")
            json.array(0..<stored.count + report.borrowings.count) { json, index in
                if index < stored.count {
                    json.write(stored[index])
                } else {
                    write(report.borrowings[index - stored.count], to: &json)
                }
            }
            json.key("limit_changes")
            json.array(report.limitChanges) { json, row in
                json.object {
                    $0.member("at", row.time.description)
                    $0.member("reason", row.reason)
                }
            }
        }
        return json
    }

    private func write(_ borrowing: Borrowing, to json: inout JSONWriter) {
        json.object { json in
            json.member("id", "\(borrowing.remark.at.microseconds)")
            json.member("kind", "borrowing")
            json.member("device_id", borrowing.device.text)
            json.member("name", borrowing.name)
            json.member("place", borrowing.place)
            json.member("from", borrowing.span.lowerBound.description)
            json.member("to", borrowing.span.upperBound.description)
            json.member("by", borrowing.remark.by)
            json.member("written", borrowing.remark.at.description)
        }
    }

    private func write(_ log: DayLog, of series: Series, to json: inout JSONWriter) {
        json.object { json in
            json.member("device_id", series.device.text)
            json.member("type", series.metric.text)
            json.writeSeriesNames(report.names[series.device], series.metric)
            json.member("limits", log.limits.map(\.id))
            json.member("sensor_errors", Double(log.errorsCount))
            json.key("days")
            json.array(log.days.filter { $0.count > 0 || $0.beyondAny > 0 }) { json, day in
                json.object { json in
                    json.member("date", report.clock.date(of: day.span.lowerBound))
                    json.key("count")
                    json.value(day.count)
                    for (name, value) in [("min", day.low), ("mean", day.mean), ("max", day.high)] {
                        json.key(text: name)
                        json.value(day.count > 0 ? value : nil)
                    }
                    json.member("seconds_beyond_limit", Double(day.beyondAny) / 1e6)
                    json.key("seconds_by_limit")
                    json.array(day.beyond) { $0.value(Double($1) / 1e6) }
                    json.member("seconds_in_gaps", Double(day.inGaps) / 1e6)
                }
            }
            json.key("gaps")
            json.array(log.gaps) { json, gap in
                json.object {
                    $0.member("from", gap.lowerBound.description)
                    $0.member("to", gap.upperBound.description)
                }
            }
        }
    }
}
