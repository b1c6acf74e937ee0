package import Telemetry

/// The fate of every value in one payload: a sample, or an entry in `unstored`.
package struct PayloadValues: Sendable {
    /// Maximum number of samples in one payload.
    package static let samplesMax = 50_000
    package static let badDevice = "must have 1 to \(DeviceID.utf8CountMax) bytes and no control character"
    /// The rule for a retained or cached value that is no news.
    package static let oldState = "repeats an old state"

    package var samples: [Sample] = []
    package var unstored = UnstoredList()
    /// Whether the payload's time is wrong, so that its samples have none.
    package var hasWrongTime = false
    /// The times that only the name of a key has suggested. One may be that of an event, such as the last restart.
    var guessedTimes: Set<Instant> = []
    /// The system within which the names of the devices are unique.
    package var origin: String?

    package init() {}

    package init(_ payload: JSONTree, from sender: Sender, receivedAt: Instant) {
        guard sender.form != .starling else {
            if payload == .null { return }
            for message in payload.elements { read(message: message, of: sender.device, receivedAt: receivedAt) }
            return
        }
        guard let device = DeviceID(sender.device) else {
            unstored.add(Rejection(.unread, payload.valuesCount, of: nil, field: "device_id", reason: Self.badDevice))
            return
        }
        var walk = PayloadWalk(payload, from: sender, device: device, receivedAt: receivedAt)
        walk.run()
        self = walk.values
    }

    package mutating func add(_ sample: Sample) {
        guard samples.count >= Self.samplesMax else { return samples.append(sample) }
        unstored.add(
            Rejection(
                .unread, of: sample.series.device, field: "payload",
                reason: "has more than \(Self.samplesMax) values: send them in several messages"))
    }

    /// Reads a message of `POST /data`, in which `device_id` is optional.
    private mutating func read(message: JSONTree, of topicDevice: String, receivedAt: Instant) {
        let items = (message["metrics"] ?? .null).elements
        let name = message["device_id"].flatMap { $0 == .null ? nil : $0.text ?? "" } ?? topicDevice
        guard let device = DeviceID(name) else {
            return unstored.add(Rejection(.unread, items.count, of: nil, field: "device_id", reason: Self.badDevice))
        }
        let time = PayloadTime(message["timestamp"], receivedAt: receivedAt)
        if time.instant == nil, message["timestamp"] ?? .null != .null { hasWrongTime = true }
        for item in items {
            let series = item["type"]?.text.flatMap(Metric.init(_:)).map { Series(device: device, metric: $0) }
            if let series, case .number(let value) = item["value"] {
                add(Sample(series: series, value: value, time: time.instant, labels: .init(unit: item["unit"]?.text)))
            } else if let series, item["value"] ?? .null == .null, let word = item["state"]?.text,
                StateWord.isValid(word)
            {
                var sample = Sample(series: series, word: word, time: time.instant)
                sample.isDeclaredState = true
                add(sample)
            } else {
                unstored.add(
                    Rejection(
                        .unread, of: device, field: series?.metric.text ?? "message",
                        reason: #"must be sent like {"metrics":[{"type":"temperature","value":21.5}]}"#,
                        sample: (item["value"] ?? item["state"])?.shown))
            }
        }
    }
}
