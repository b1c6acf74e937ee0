import Formats
import Ports
import Telemetry

/// What a link's rounds have shown, for the page and for alarms.
struct LinkHealth: Sendable {
    private struct Seen {
        var firstRead: Instant?
        var lastRead: Instant?
        var readsCount = 0
        var refusals: [Int: String] = [:]
        var failure: String?
    }

    /// Maximum number of refused values that are listed for a unit.
    private static let listedMax = 10
    /// With fewer rounds, or in less time, a device's owner has not learned when to miss it.
    private static let learningRounds = 8
    private static let learningTime: Int64 = 30_000_000

    let link: Link
    var fault: LinkFault?
    /// Whether the last round has ended without a value, on a connection that is closed or mute.
    var isCutOff = false
    private var units: [Seen]

    init(_ link: Link) {
        self.link = link
        units = link.units.map { _ in Seen() }
    }

    /// - Parameter hasReadings: Whether the round has given any.
    mutating func note(_ round: Round, hasReadings: Bool) {
        let blank =
            round.words.isEmpty || hasReadings ? nil : "it says that it has no value: check format, order and no_value"
        (units[round.unit].refusals, units[round.unit].failure) = (round.refusals, round.failure ?? blank)
        guard hasReadings else { return }
        (units[round.unit].firstRead, units[round.unit].lastRead) = (
            units[round.unit].firstRead ?? round.time, round.time
        )
        units[round.unit].readsCount += 1
    }

    /// The devices that have failed so soon after their first reading that their pauses would not show it.
    func earlySilences(at time: Instant) -> [OfflineReport] {
        zip(link.units, units).compactMap { unit, seen in
            guard let first = seen.firstRead, let last = seen.lastRead, whyUnread(unit, seen) != nil,
                seen.readsCount < Self.learningRounds || last.microseconds(since: first) < Self.learningTime,
                time.microseconds(since: last) >= SilenceTimeout.of(usualInterval: unit.every)
            else { return nil }
            return OfflineReport(device: unit.device, cause: .offline, time: time, after: nil)
        }
    }

    private func whyUnread(_ unit: Unit, _ seen: Seen) -> String? {
        fault?.reason ?? seen.failure ?? (seen.refusals.count == unit.values.count ? refusal(unit, seen) : nil)
    }

    private func refusal(_ unit: Unit, _ seen: Seen) -> String? {
        seen.refusals.min { $0.key < $1.key }.map { "\(unit.values[$0].register) \($1)" }
    }

    /// What no silence would tell. A machine that has worked and stops is left to its silence, which learns that an
    /// inverter sleeps at night.
    func troubles(exists: (Series) -> Bool) -> [Trouble] {
        if let fault, fault.isOwn { return [Self.trouble(of: link, fault.reason)] }
        return zip(link.units, units).compactMap { unit, seen in
            let device = unit.device
            if let reason = whyUnread(unit, seen), seen.lastRead == nil,
                !unit.values.contains(where: { exists(Series(device: device, metric: $0.metric)) })
            {
                return Self.trouble(
                    device.text, .medium, "The Modbus device \(device) has never given a value. The cause: \(reason)")
            }
            guard seen.refusals.count < unit.values.count, let reason = refusal(unit, seen) else { return nil }
            return Self.trouble(
                device.text, .medium, "Some values of the Modbus device \(device) are not read. The cause: \(reason)")
        }
    }

    /// The alarm of a link that is not read for a reason within the flock.
    static func trouble(of link: Link, _ reason: String) -> Trouble {
        trouble(
            link.id, .high,
            "The Modbus link \(link.address) is not read, so its devices are not watched. The cause: \(reason)")
    }

    /// Outlasts a restart of a node or of a gateway, in microseconds.
    static let patience: Int64 = 40_000_000

    private static func trouble(_ name: String, _ priority: AlarmPriority, _ words: Wording) -> Trouble {
        Trouble(.modbus, of: Trouble.subject(naming: name), priority, after: patience, words)
    }

    /// The `devices` of `GET /modbus`.
    var devices: JSONTree {
        .array(
            zip(link.units, units).map { unit, seen in
                let refused = seen.refusals.sorted { $0.key < $1.key }.prefix(Self.listedMax).map {
                    index, reason -> JSONTree in
                    let value = unit.values[index]
                    return [
                        "type": .text(value.metric.text), "register": .text("\(value.register)"),
                        "reason": .text(reason),
                    ]
                }
                return [
                    "device_id": .text(unit.device.text), "unit_id": .number(Double(unit.id)),
                    "values": .number(Double(unit.values.count)),
                    "last_read": seen.lastRead.map { .text("\($0)") } ?? .null,
                    "trouble": (fault?.reason ?? seen.failure).map(JSONTree.text) ?? .null,
                    "refused_count": .number(Double(seen.refusals.count)), "refused": .array(refused),
                ]
            })
    }
}

extension Round {
    /// Accounts for every value of the unit. One that was not read gives no reading.
    func values(of unit: Unit) -> PayloadValues {
        var values = PayloadValues()
        for (index, value) in unit.values.enumerated() {
            let series = Series(device: unit.device, metric: value.metric)
            if let words = words[index] {
                let meaning = blanks.contains(index) ? .blank : value.meaning(of: words)
                if case .left(let outcome, let reason) = meaning {
                    // The list names only the first of the values that are dropped for one reason.
                    let reason = "at \(value.register) \(reason)"
                    values.unstored.add(Rejection(outcome, of: unit.device, field: value.metric.text, reason: reason))
                }
                guard var sample = meaning.sample(of: series, at: times[index]) else { continue }
                (sample.isDeclaredState, sample.labels.device, sample.labels.place) = (
                    sample.word != nil, unit.name, unit.place
                )
                sample.isListedState = sample.word.map(value.states.values.contains) ?? false
                // Whoever corrects the unit in a map does not ask for a conversion.
                sample.labels.isUnitImplied = true
                values.add(sample)
            } else if let reason = refusals[index] {
                values.unstored.add(
                    Rejection(
                        .unread, of: unit.device, field: value.metric.text, reason: "at \(value.register) \(reason)"))
            }
        }
        if skippedCount > 0 {
            let reason = "was not read, because its link was busy: if this lasts, use a longer every or more links"
            let count = skippedCount * unit.values.count
            values.unstored.add(Rejection(.unread, count, of: unit.device, field: "Modbus", reason: reason))
        }
        if let failure, unreadCount > 0 {
            values.unstored.add(
                Rejection(.unread, unreadCount, of: unit.device, field: "Modbus", reason: "was not read: \(failure)"))
        }
        return values
    }
}
