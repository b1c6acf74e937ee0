package import Telemetry

/// System alarms. Their device is `*`, and their metric is the key of their trouble.
extension Alert {
    package init(_ trouble: Trouble, noticedBy node: String, at time: Instant) {
        let since = trouble.since ?? time
        let episode = AnomalyEpisode(
            id: .trouble(trouble.key, from: since), kind: .system,
            series: Series(device: Self.fleetDevice, metric: trouble.key), start: since, peak: since, end: nil,
            score: 0.5 + 0.25 * Double(trouble.priority.rawValue), value: 0,
            finding: trouble.finding.noticed(by: node), model: .none)
        self.init(
            episode, cause: .system, through: max(since, time), devices: 1, fate: .told, priority: trouble.priority)
    }

    /// The `what` of the API.
    package var whatName: String { cause == .system ? partName : what.rawValue }

    /// Nil for other alarms, and for a part that only a newer release knows.
    package var part: Trouble.Part? { cause == .system ? Trouble.Part(rawValue: partName) : nil }

    package var subject: String? {
        let key = episode.series.metric.text.utf8
        guard cause == .system, let open = key.firstIndex(of: UInt8(ascii: "[")) else { return nil }
        return String(decoding: key[open...].dropFirst().dropLast(), as: UTF8.self)
    }

    private var partName: String { String(episode.series.metric.text.prefix { $0 != "[" }) }

    /// How far a device's clock and the noticing of a trouble may be off, in microseconds.
    private static let causeMargin: Int64 = 30_000_000
    /// The least time that devices get to come back after a trouble, in microseconds.
    private static let returnTime: Int64 = 120_000_000

    /// Whether the alarm tells of data that is gone.
    package var isLoss: Bool { subject?.split(separator: " ").first == Trouble.loss[...] }

    /// Whether this trouble keeps readings out, and came between a device's last reading and the noticing of its silence.
    /// It no longer explains the silence once the device has had time to come back.
    package func explains(_ silence: AnomalyEpisode, at time: Instant) -> Bool {
        guard silence.what == .silence, priority == .high, !isLoss,
            part == .broker || part == .disk || part == .clock || (part == .copies && subject != nil)
                || (part == .store && subject == nil),
            silence.start.microseconds(since: episode.peak) <= Self.causeMargin,
            episode.peak.microseconds(since: silence.peak) <= Self.causeMargin
        else { return false }
        let patience = max(Self.returnTime, silence.peak.microseconds(since: silence.start))
        return episode.end.map { time.microseconds(since: $0) < patience } ?? true
    }
}
