import Formats
import Telemetry

/// A text that a `HistoryReader` has read to its end.
struct ReadFile {
    let readings: [HistoryReading]
    let report: HistoryReport
    let entries: [SeriesCatalog.Entry?]

    init(
        _ text: String, for purpose: HistoryOptions.Purpose = .importing,
        _ set: (inout HistoryOptions) -> Void = { _ in }
    ) throws {
        var options = HistoryOptions(for: purpose)
        set(&options)
        var reader = HistoryReader(options, fallback: DeviceID("file"))
        let all = try reader.read(Array(text.utf8)) + reader.finish()
        let entries = try reader.catalog.entries(options)
        self.entries = entries
        readings = all.filter { entries[$0.series] != nil }
        report = reader.report
    }

    /// Why the reader stops, or nothing if it does not.
    static func refusal(
        of text: String, for purpose: HistoryOptions.Purpose = .importing,
        _ set: (inout HistoryOptions) -> Void = { _ in }
    ) -> String {
        do { _ = try ReadFile(text, for: purpose, set) } catch { return "\(error)" }
        return ""
    }

    var values: [Double] { readings.map(\.value) }
    var times: [String] { readings.map(\.time.description) }

    /// Each reading as `device metric=value unit`.
    var text: String {
        readings.compactMap { reading in
            entries[reading.series].map {
                "\($0.series.device) \($0.series.metric)=\($0.states[reading.value] ?? "\(reading.value)")\($0.unit ?? "")"
            }
        }.joined(separator: "; ")
    }
}
