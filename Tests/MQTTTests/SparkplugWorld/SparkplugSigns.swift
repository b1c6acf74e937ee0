import Formats
import Telemetry

/// What a person has been shown about each device. Times are in seconds.
struct SparkplugSigns {
    enum Kind { case missing, outdated }

    /// For how many seconds of reading a sign may follow the message that shows its cause.
    private static let patience = 10

    private var times: [Kind: [String: [Int]]] = [:]
    /// The warnings of wrong times, with the two ends of their spans.
    private var spans: [(device: String, at: Int, ends: [String])] = []
    private var silent: Set<DeviceID> = []
    private var readingSeconds: [Int] = []

    mutating func note(_ values: PayloadValues, silent fallen: [DeviceID], at now: Int) {
        if readingSeconds.last != now { readingSeconds.append(now) }
        for sample in values.samples { silent.remove(sample.series.device) }
        silent.formUnion(fallen)
        for device in silent { add(.missing, to: device, at: now) }
        for note in values.unstored.entries {
            guard let device = note.device else { continue }
            if note.reason.contains("outdated") { add(.outdated, to: device, at: now) }
            if note.reason.contains("wrong times"), let ends = note.sample?.split(separator: "/"), ends.count == 2 {
                spans.append((device.text, now, ends.map(String.init)))
            }
            if note.outcome == .unread ? !note.reason.contains("quality") : note.reason.contains("missing") {
                add(.missing, to: device, at: now)
            }
        }
    }

    private mutating func add(_ kind: Kind, to device: DeviceID, at now: Int) {
        times[kind, default: [:]][device.text, default: []].append(now)
    }

    func deadline(after arrival: Int) -> Int {
        readingSeconds.drop { $0 < arrival }.dropFirst(Self.patience).first ?? .max
    }

    func hasSpan(around seconds: ClosedRange<Int>, _ series: String, from start: Int, to end: Int) -> Bool {
        // The texts of times sort as the times do.
        func text(_ second: Int) -> String {
            "\(Instant(microseconds: Int64(SimulatedEdge.start + second) * 1_000_000))"
        }
        return spans.contains {
            series.hasPrefix($0.device + " ") && $0.at >= start && $0.at <= end
                && $0.ends[0] <= text(seconds.lowerBound) && $0.ends[1] >= text(seconds.upperBound)
        }
    }

    func has(_ kind: Kind, _ series: String, from start: Int, to end: Int) -> Bool {
        times[kind]?[String(series.prefix { $0 != " " })]?.contains { $0 >= start && $0 <= end } ?? false
    }
}
