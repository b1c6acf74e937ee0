import Ports
import Telemetry

/// Groups lost watches into troubles by the time at which they were missed. A later loss is so news even after an earlier
/// one was seen, and mending one series of many rings no phone again.
struct LossAlarms: Sendable {
    typealias Noted = (loss: Loss, at: Instant)

    /// How long a loss must last until it is an alarm, and for how long others join it, in microseconds.
    private static let patience: Int64 = 10_000_000
    /// Beyond this number of alarms, a loss joins the newest.
    private static let alarmsMax = 16
    private static let acceptedMax = 1_000
    /// How many series an alarm names.
    private static let namedMax = 3

    private var losses: [FactKey: [Series: Noted]] = [:]
    private var starts: Set<Instant> = []
    private var accepted: [Instant] = []

    var pages: [FactKey] { Array(losses.keys) }

    mutating func note(_ found: [Series: Noted], on page: FactKey) { losses[page] = found.isEmpty ? nil : found }

    /// - Returns: The pages that may have such losses.
    mutating func accept(_ seen: Set<Metric>) -> [FactKey] {
        let new = starts.filter { seen.contains(Self.trouble(at: $0, .low, "").key) && !accepted.contains($0) }
        accepted = (accepted + new).suffix(Self.acceptedMax)
        return new.isEmpty ? [] : pages
    }

    /// The time of the alarm to which a loss belongs; nil if a person has accepted that.
    mutating func start(of series: Series, on page: FactKey, stored: Instant?, now: Instant) -> Instant? {
        if let known = stored ?? losses[page]?[series]?.at { return accepted.contains(known) ? nil : known }
        let joinable = starts.filter {
            !accepted.contains($0)
                && (starts.count >= Self.alarmsMax || (0..<Self.patience).contains(now.microseconds(since: $0)))
        }
        // A clock that was set back can show the time of an accepted alarm again.
        var fresh = now
        while accepted.contains(fresh) { fresh = fresh.advanced(byMicroseconds: 1) }
        return starts.insert(joinable.max() ?? fresh).memberAfterInsert
    }

    mutating func troubles(in plant: PlantState) -> [Trouble] {
        let groups = Dictionary(grouping: losses.values.flatMap(\.values), by: \.at)
        starts = Set(groups.keys)
        return groups.sorted { $0.key < $1.key }.map { start, all in
            var (first, limits) = ([Loss](), Set<String>())
            for (loss, _) in all {
                for part in loss.cover.parts { limits.insert(part.watch.limit) }
                first.insert(loss, at: first.lastIndex { $0.origin < loss.origin }.map { $0 + 1 } ?? 0)
                if first.count > Self.namedMax { first.removeLast() }
            }
            var words = first.compactMap { Self.sentence(of: $0, plant.names) }
            if all.count > first.count { words.append("In all, \(all.count) series have lost a limit or a receiver") }
            words.append(
                "Check the places, metrics, limits and receivers, or mark this alarm as seen to accept the loss")
            let isHigh = limits.contains { plant.limit($0)?.priority == .high }
            return Self.trouble(at: start, isHigh ? .high : .medium, Wording(joining: words, with: ". "))
        }
    }

    private static func trouble(at start: Instant, _ priority: AlarmPriority, _ words: Wording) -> Trouble {
        Trouble(.protection, of: start.member, priority, after: patience, words)
    }

    private static func sentence(of loss: Loss, _ names: NameCatalogue) -> Wording? {
        guard let cut = loss.cuts.first else { return nil }
        let (device, metric) = (loss.series.device, loss.series.metric)
        let own = names[device]
        let parts = [own.place, own.name.map { "\($0) (\(device))" } ?? device.text, metric.text]
        let series = parts.compactMap(\.self).joined(separator: " · ")
        guard cut.what == .nobody else { return "The limit \(cut.limit) no longer guards \(series)" }
        guard let receiver = cut.receiver else { return "The fallback no longer gets all alarms of \(series)" }
        return "The receiver \(receiver) no longer gets all alarms of \(series)"
    }
}
