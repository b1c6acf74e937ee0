package import Telemetry

/// An alarm that a person accepted as normal, with what was usual before, so that it can be undone for a month.
struct Acceptance: Hashable, Sendable {
    var alarm = OpenAlarm()
    var time = Instant.epoch
    var memory = Memory()

    mutating func code(with coder: inout some StateCoder) {
        alarm.code(with: &coder)
        coder.code(&time)
        memory.code(with: &coder)
    }
}

extension DetectorState {
    /// The result of accepting or reopening an alarm.
    package enum Accepted: Hashable, Sendable {
        case done
        /// There is no active alarm to accept, or no acceptance to undo.
        case nothing
    }

    /// How long an acceptance can be undone, in microseconds.
    package static let reopenWithin: Int64 = 30 * 86_400_000_000

    /// A longer alarm is about a state of the series, and no single event.
    private static let stateFrom: Seconds = 6 * .hour

    /// Takes all that the active alarm has shown as normal. A value that goes on rising raises a new alarm.
    package mutating func accept(at time: Instant) -> Accepted {
        if errors.isFault {
            errors.accept(at: time)
            return .done
        }
        let hadNote = diary.hasNote
        diary.change { $0.acceptNote(at: time) }
        guard let alarm else { return hadNote ? .done : .nothing }
        acceptance = Acceptance(alarm: alarm, time: time, memory: picture.memory)
        takeIn(alarm)
        // Otherwise the diary would tell of the accepted state once it has lasted for days.
        if !hadNote, time.seconds(since: alarm.start) > Self.stateFrom { diary = Diary() }
        return .done
    }

    package func canReopen(at time: Instant) -> Bool {
        acceptedAt.map { time.microseconds(since: $0) <= Self.reopenWithin } ?? false
    }

    var acceptedAt: Instant? {
        [acceptance?.time, errors.acceptedAt, diary.pages?.acceptedAt].compactMap(\.self).max()
    }

    /// Undoes an acceptance: restores what was usual and reactivates the alarm.
    package mutating func reopen(at time: Instant) -> Accepted {
        guard canReopen(at: time) else { return .nothing }
        let newest = acceptedAt
        if errors.acceptedAt == newest {
            errors.reopen()
            return .done
        }
        if diary.pages?.acceptedAt == newest { diary.change { $0.reopen() } }
        guard let acceptance, acceptance.time == newest else { return .done }
        let before = acceptance.memory.all.held.range
        setPoints.leave(picture.usual.range, at: acceptance.time)
        setPoints.forget(overlapping: before)
        setPoints.forget(overlapping: acceptance.alarm.band.range)
        if !picture.usual.range.overlaps(before) { picture.move(to: before) }
        (picture.memory, alarm, self.acceptance) = (acceptance.memory, acceptance.alarm.reopened, nil)
        return .done
    }
}
