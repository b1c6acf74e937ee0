package import Telemetry

/// Alarm properties derived from the verdict on the alarm's worst reading.
extension Alert {
    package var what: AlarmSign { cause == .silence ? .silence : episode.what }

    /// Whether the device's other metrics leave a slight alarm in doubt.
    package var isDoubtful: Bool { priority == .low && episode.isUnconfirmed }

    /// The longest off-delay, in microseconds.
    package static let offDelayMax: Int64 = 1_800_000_000

    /// How long the series must stay normal before the alarm ends, in microseconds (the ISA-18.2 off-delay). Zero for a
    /// new series, which has no usual range, and for a switch that was on too long and has now switched.
    package var offDelay: Int64 {
        guard episode.kind == .anomaly, episode.ending != .deleted else { return 0 }
        return switch what {
        case .silence, .pattern, .peers, .forecast, .due, .system: 0
        case .limit: 60_000_000
        case .together, .drift: Self.offDelayMax
        case .far, .level, .contact, .stuck: episode.usual.isEmpty || episode.finding.isRetired ? 0 : 600_000_000
        }
    }

    package func isEndSure(at now: Instant) -> Bool { hasBeenOver(for: offDelay, at: now) }

    /// An end far ahead of `now` dates from before the clock was set back.
    package func hasBeenOver(for delay: Int64, at now: Instant) -> Bool {
        guard let end = episode.end else { return false }
        let time = now.microseconds(since: end)
        return delay == 0 || time >= delay || time < -Self.aheadMax
    }

    /// A deletion of its device from this time on removes the alarm. By a fast clock, one that a deletion has ended seems to
    /// have begun after it.
    package var removedFrom: Instant {
        through.advanced(byMicroseconds: episode.ending == .deleted ? -Self.aheadMax : 0)
    }

    /// How far a reading's time may be ahead of the clock, in microseconds.
    package static let aheadMax: Int64 = 300_000_000
}

extension AnomalyEpisode {
    /// The category of the worst reading. An incident of silent devices has no reading, and so no model.
    package var what: AlarmSign {
        if kind == .system { return .system }
        if kind == .silence || (kind == .fleet && model == .none) { return .silence }
        return finding.sign
    }

    package var isUnconfirmed: Bool { kind == .anomaly && finding.isUnconfirmed }

    /// How well the episode names the cause of its device's incident. Being at odds with the other metrics counts most.
    package var weight: Double { score + (finding.expected != nil && finding.peers == nil ? 1 : 0) }

    /// The usual ranges when the episode began, starting with the one the series left; empty if unknown.
    package var usual: [ClosedRange<Double>] { kind == .anomaly ? finding.usual : [] }

    /// For a silence (detected after three intervals), when the next reading was due. Otherwise the start.
    package var due: Instant {
        kind == .silence ? start.advanced(byMicroseconds: max(0, peak.microseconds(since: start)) / 3) : start
    }

    /// Whether a later episode is only unusual where this one broke a limit, or has left another set-point, as when an
    /// operator accepted a new value in between.
    package func isOtherFault(than other: AnomalyEpisode) -> Bool {
        if isWatchedFault, other.finding.isWithinLimits { return true }
        let isLimitGone = ending != nil && ending != .swung
        if limitSide != nil, !other.isWatchedFault {
            if !isLimitGone, other.finding.pendingSide == limitSide { return false }
            if isLimitGone || finding.isBroken(by: other.value) != true { return true }
        }
        guard let own = usual.first, let others = other.usual.first else { return false }
        return !own.overlaps(others)
    }
}

extension Finding {
    /// This finding as the new peak of an alarm. A row that has been beyond a limit stays a return of that limit's alarm.
    package func replacing(_ former: Finding) -> Finding {
        guard let side = former.pendingSide, pendingSide == nil, limitID == nil else { return self }
        var finding = self
        (finding.pendingSide, finding.isWithinLimits) = (side, false)
        return finding
    }
}
