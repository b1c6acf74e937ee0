import Formats
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import Telemetry

extension Call {
    /// Whether `format`, or else `Accept`, asks for CSV. A link in a page can set only the former.
    func wantsCSV() throws(Problem) -> Bool {
        switch try query().text("format") {
        case "csv": true
        case "json": false
        case nil: MediaType.preferred(of: [MediaType.json, "text/csv"], by: headers[.accept]) == "text/csv"
        default: throw .badParameter("format", "must be csv or json")
        }
    }
}

extension Answer {
    /// A file for a spreadsheet. The response names no file, so that a link's `download` attribute can.
    init(csv headings: [String], rows: (inout CSVWriter) -> Void) {
        var csv = CSVWriter(byteOrderMark: true)
        csv.row(headings)
        rows(&csv)
        self.init(
            headers: [.contentType: MediaType.csv, .cacheControl: "no-store", .vary: "Accept"],
            body: .buffer(ByteBuffer(bytes: csv.bytes)))
    }

    init(csvOf alarms: [Alarm], names: NameCatalogue, at now: Instant) {
        let own = [
            "priority", "state", "cause", "what", "devices", "times", "usual_low", "usual_high", "acknowledged_by",
            "acknowledged_at", "note", "shelved_until", "id",
        ]
        self.init(csv: CSVWriter.episodeHeadings + own) { csv in
            for alarm in alarms {
                let (alert, seen) = (alarm.alert, alarm.acknowledgement(at: now))
                csv.write(alert.episode, end: alarm.end(at: now), names)
                for word in [alert.priority.name, alarm.state(at: now).rawValue, alert.causeName, alert.whatName] {
                    csv.plain(word)
                }
                for count in [alert.devices, alert.times] { csv.plain(String(count)) }
                let usual = alert.episode.usual.first
                csv.number(usual?.lowerBound)
                csv.number(usual?.upperBound)
                csv.text(seen?.by ?? "")
                csv.time(seen?.at)
                csv.text(seen?.note ?? "")
                csv.time(alarm.isShelved(at: now) ? alarm.shelvedUntil : nil)
                csv.row([alarm.id.address])
            }
        }
    }

    init(csvOf episodes: [AnomalyEpisode], names: NameCatalogue) {
        self.init(csv: CSVWriter.episodeHeadings + ["score", "kind", "model", "id"]) { csv in
            for episode in episodes {
                csv.write(episode, end: episode.end, names)
                csv.number(episode.score)
                csv.row([episode.kind.rawValue, episode.model.description, episode.id.text])
            }
        }
    }
}

extension CSVWriter {
    static let seriesHeadings = ["device_id", "device_name", "place", "labels", "type", "type_name", "unit"]
    fileprivate static let episodeHeadings = ["start", "peak", "end"] + seriesHeadings + ["value", "reason"]

    static func cell(_ text: String) -> String {
        var csv = CSVWriter()
        csv.text(text)
        return String(decoding: csv.bytes, as: UTF8.self)
    }

    /// Writes the cells of `seriesHeadings`.
    mutating func write(_ series: Series, _ names: DeviceNames) {
        let metric = names.metrics[series.metric]
        for cell in [series.device.text, names.name, names.place, LabelText.text(of: names)] { text(cell ?? "") }
        for cell in [series.metric.text, metric?.name, metric?.unit] { text(cell ?? "") }
    }

    fileprivate mutating func write(_ episode: AnomalyEpisode, end: Instant?, _ names: NameCatalogue) {
        for instant in [episode.start, episode.peak, end] { time(instant) }
        write(episode.series, names.of(episode))
        if StateWord.isCode(episode.value), let word = names.state(of: episode) {
            text(word)
        } else {
            number(episode.value)
        }
        text(episode.reason)
    }

    fileprivate mutating func time(_ instant: Instant?) { plain(instant?.description ?? "") }

    fileprivate mutating func number(_ value: Double?) {
        guard let value, value.isFinite else { return plain("") }
        plain(Int32(exactly: value)?.description ?? value.description)
    }
}
