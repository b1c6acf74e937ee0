package import Telemetry

/// What an episode's worst reading says, as data and in words.
extension AnomalyEpisode {
    /// Whether one series is silent while its device goes on.
    package var isSilenceOfSeries: Bool { kind == .silence && finding.isOfSeries }

    /// Tells apart the alarms of one kind that a series can have at the same time.
    package enum Strand: Hashable, Comparable, Sendable {
        case main, silenceOfSeries, system
        /// A condition that no single reading shows, by the name of its model.
        case reported(String)

        package static let forecast = reported(forecastModel.name)

        /// Whether the stored readings show such an episode.
        package var isInReadings: Bool { self == .main || self == .silenceOfSeries }
        package var isOfPeers: Bool { self == .reported(familyModel.name) || self == .reported(peersModel.name) }
    }

    package var strand: Strand {
        if kind == .anomaly, model.version == 0, model != .none { return .reported(model.name) }
        return kind == .system ? .system : isSilenceOfSeries ? .silenceOfSeries : .main
    }

    /// These mark the episodes of their strands. They judge no reading, and no model of a metric has the version 0.
    package static let forecastModel = ModelID(name: "time-to-limit", version: 0)
    package static let familyModel = ModelID(name: "family", version: 0)
    package static let peersModel = ModelID(name: "peers", version: 0)

    /// Whether the episode may become part of a fleet incident. The demo must not draw real devices into its own.
    package var mayJoinIncident: Bool { strand == .main && !series.device.isOfDemo }

    /// Whether this is a fault of a watched series: a broken limit, or the silence of that series.
    package var isWatchedFault: Bool { kind == .anomaly ? finding.priority != nil : isSilenceOfSeries }

    /// Whether an owner has recorded it to tell how an alarm goes on.
    package var isTurn: Bool { isFurther || ending != nil }

    package var namesState: Bool { model == .states || finding.kind == .state }

    /// Whether an alarm should describe this one's worst reading. Of two states with one score, that is the later.
    package func outranks(_ other: AnomalyEpisode) -> Bool {
        score == other.score ? !namesState || peak >= other.peak : score > other.score
    }

    /// Since when the limit is broken. Without the owner's record, it is the earliest time at which that is certain.
    package var limitBrokenSince: Instant? { what == .limit ? limitSince ?? peak : nil }

    /// The metrics concerned; nil for a silent device whose metrics are unknown.
    package var metrics: [Metric]? {
        guard kind == .silence, !isSilenceOfSeries else { return [series.metric] }
        return types.isEmpty ? nil : [series.metric] + types
    }

    /// The side on which a limit is broken.
    package var limitSide: Finding.Side? { kind == .anomaly && isWatchedFault ? finding.side : nil }

    /// Whether one episode is above a limit and the other below one. They are then two faults.
    package func isOnOtherSide(of other: AnomalyEpisode) -> Bool {
        guard isWatchedFault, other.isWatchedFault, let side = limitSide, let others = other.limitSide else {
            return false
        }
        return side != others
    }

    /// Whether the value is beyond one of the series' limits on the other side than this episode's.
    package func isOnOtherSide(of value: Double, _ limits: @autoclosure () -> [AlarmLimit]) -> Bool {
        guard let side = limitSide else { return false }
        return limits().contains { !$0.holds(value) && $0.isAbove(value) != (side == .above) }
    }

    package func words(names: NameCatalogue, usualNow: ClosedRange<Double>? = nil, in language: Language = .english)
        -> String
    {
        let own = names.of(self)
        var subject = Finding.Subject(
            metric: series.metric, value: value, unit: own.metrics[series.metric]?.unit,
            states: own.metrics[series.metric]?.states ?? [:], what: what,
            usualNow: usualNow, metricName: { own.metrics[$0]?.name ?? $0.text },
            deviceName: { names[$0].name ?? $0.text }, metricUnit: { own.metrics[$0]?.unit })
        subject.language = language
        return finding.text(about: subject)
    }

    // MARK: Getting worse

    /// In a series without a usual range, this share of the limit's bound stands for the range's width.
    private static let boundShare = 0.25

    /// A series that keeps to a level has left it beyond this share of its usual range.
    private static let levelShare = 0.2
    /// It has stayed there for hours, so this multiple of its former distance is always worse.
    private static let levelTimes = 2.0

    /// The range that the value has left, and the change that counts as a move. Nil where the value says nothing:
    /// that of a counter is a total, but its usual range describes the rate.
    private var measure: (range: ClosedRange<Double>, step: Double)? {
        guard kind != .silence, strand != .forecast, finding.sign != .due else { return nil }
        let width = finding.usual.first.map { $0.upperBound - $0.lowerBound } ?? 0
        if let bound = finding.bound, bound.isFinite {
            return (bound...bound, width > 0 ? width : Self.boundShare * max(1, abs(bound)))
        }
        guard let usual = finding.usual.first, width > 0, !finding.isRate else { return nil }
        guard finding.kind == .shifted, let level = finding.before, level.isFinite else { return (usual, width) }
        // A freezer's defrosts make its usual range reach up to a thaw.
        let reach = Self.levelShare * width
        return (level - reach...level + reach, reach)
    }

    /// Whether the value differs from an earlier one by more than the width of the usual range.
    package func hasMoved(from earlier: Double) -> Bool {
        value != earlier && measure.map { abs(value - earlier) > $0.step } == true
    }

    /// Whether the value breaks a limit that an earlier one kept.
    package func hasCrossedLimit(since earlier: Double) -> Bool {
        kind == .anomaly && finding.isBroken(by: value) == true && finding.isBroken(by: earlier) == false
    }

    /// A value that is this many times as far outside as the acknowledged one is unseen, however wide its usual range.
    private static let unseenTimes = 4.0

    /// Whether the acknowledgement of an earlier value does not cover this one.
    package func hasGoneFurther(than seen: Double) -> Bool {
        hasMoved(from: seen) || hasCrossedLimit(since: seen) || isWorse(than: seen, times: Self.unseenTimes)
    }

    /// Whether the value has moved, and is now so many times as far outside as an earlier one.
    package func isWorse(than earlier: Double, times: Double) -> Bool {
        guard value != earlier, let (range, width) = measure else { return false }
        // Earlier faults may have made the usual range far wider than a limit allows.
        let isBound = range.lowerBound == range.upperBound
        let step = isBound ? min(width, Self.boundShare * max(1, abs(range.lowerBound))) : width
        func distance(_ value: Double) -> Double { max(0, value - range.upperBound, range.lowerBound - value) }
        let times = finding.kind == .shifted ? min(times, Self.levelTimes) : times
        return abs(value - earlier) > step && distance(value) > step && distance(value) >= times * distance(earlier)
    }
}

extension JSONWriter {
    /// Writes the members `finding` and, for a broken limit, `limit_since`.
    /// - Parameter present: What holds now, if the episode's worst fault has passed. The text then begins with that.
    package mutating func writeFinding(
        of episode: AnomalyEpisode, names: NameCatalogue, usualNow: ClosedRange<Double>? = nil,
        present: AnomalyEpisode? = nil, in language: Language = .english
    ) {
        let worst = episode.words(names: names, usualNow: usualNow, in: language)
        let now = present?.words(names: names, in: language)
        key("finding")
        write(episode.finding, text: now.map { $0 + Finding.text(earlier: worst, in: language) } ?? worst)
        member("limit_since", episode.limitBrokenSince?.description)
    }
}

extension NameCatalogue {
    /// The word that an episode's value stands for.
    package func state(of episode: AnomalyEpisode) -> String? {
        of(episode).metrics[episode.series.metric]?.states[episode.value]
    }
}
