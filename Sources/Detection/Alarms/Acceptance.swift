package import Telemetry

/// An alarm that an operator accepted as normal, with the previous baseline so that it can be undone for a month.
struct Acceptance: Hashable, Sendable {
    /// The alarm that was accepted.
    let alarm: OpenAlarm
    let time: Instant
    let before: SeriesWatch.Place

    /// How long an acceptance can be undone, in microseconds.
    static let keptFor: Int64 = 30 * 86_400_000_000
}

extension SeriesWatch {
    /// The range and levels of a series, which an acceptance changes.
    struct Place: Hashable, Sendable {
        var lowest: Double
        var highest: Double
        var origin: Double
        var level: Double
        var dayLevel: Double
        var weekLevel: Double
        var slowLevel: Double
    }

    var place: Place {
        get {
            Place(
                lowest: lowest, highest: highest, origin: forecast.origin, level: forecast.level,
                dayLevel: forecast.dayLevel,
                weekLevel: forecast.weekLevel, slowLevel: slowLevel)
        }
        set {
            (lowest, highest, slowLevel) = (newValue.lowest, newValue.highest, newValue.slowLevel)
            forecast.origin = newValue.origin
            forecast.level = newValue.level
            forecast.dayLevel = newValue.dayLevel
            forecast.weekLevel = newValue.weekLevel
        }
    }
}

extension DetectorState {
    /// The result of accepting or reopening an alarm.
    package enum Accepted: Hashable, Sendable {
        case done
        /// The value still moves: it is not known yet where the series will settle.
        case moving
        /// There is no active alarm to accept, or no acceptance to undo.
        case nothing
    }

    /// Accepts the active alarm at an operator's request. The range of its steady readings becomes normal, in addition
    /// to the previous range.
    package mutating func accept(_ value: Double, at time: Instant) -> Accepted {
        guard let alarm, value.isFinite else { return .nothing }
        guard alarm.isSteady else { return .moving }
        acceptance = Acceptance(alarm: alarm, time: time, before: watch.place)
        acceptAsNormal(value, at: time)
        return .done
    }

    /// How long an acceptance can be undone, in microseconds.
    package static let reopenWithin = Acceptance.keptFor

    package func canReopen(at time: Instant) -> Bool {
        acceptance.map { time.microseconds(since: $0.time) <= Acceptance.keptFor } ?? false
    }

    /// Undoes an acceptance: restores the previous baseline and reactivates the alarm.
    package mutating func reopen(at time: Instant) -> Accepted {
        guard let acceptance, canReopen(at: time) else { return .nothing }
        self.acceptance = nil
        resume(acceptance)
        return .done
    }
}

extension Acceptance {
    static let encodedCount = OpenAlarm.encodedCount + 8 * 8

    func encode(into writer: inout ByteWriter) {
        alarm.encode(into: &writer)
        writer.write(time.microseconds)
        for value in [
            before.lowest, before.highest, before.origin, before.level, before.dayLevel, before.weekLevel,
            before.slowLevel,
        ] { writer.write(value) }
    }

    init?(_ reader: inout StateReader) {
        guard let alarm = OpenAlarm(&reader) else { return nil }
        self.alarm = alarm
        time = Instant(microseconds: Int64(bitPattern: reader.readWord()))
        let bounds = -Self.valueMax...Self.valueMax
        before = SeriesWatch.Place(
            lowest: reader.readValue(), highest: reader.readValue(), origin: reader.readValue(),
            level: reader.readDouble(bounds),
            dayLevel: reader.readDouble(bounds), weekLevel: reader.readDouble(bounds),
            slowLevel: reader.readDouble(bounds))
    }

    private static let valueMax = 1e60
}
