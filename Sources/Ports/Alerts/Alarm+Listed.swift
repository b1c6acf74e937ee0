package import Telemetry

/// Builds the alarm list shown to operators from the store's rows.
extension Alarm {
    /// Returns alarms as operators see them. An alarm that began on a shelved device is shelved too, and an alarm that
    /// two partitioned nodes recorded under different ids appears once.
    ///
    /// Notified alarms are never merged with unnotified ones.
    package static func listed(_ alarms: [Alarm], _ shelvings: [Shelving]) -> [Alarm] {
        let shelved = Dictionary(grouping: shelvings, by: \.device)
        let all = alarms.map { alarm in
            var alarm = alarm
            for shelving in shelved[alarm.alert.episode.series.device] ?? [] where shelving.covers(alarm.alert) {
                alarm.extendShelving(to: shelving.until, shelving.remark)
            }
            return alarm
        }
        var listed: [Alarm] = []
        var last: [Line: Int] = [:]
        // An alarm that has returned after a swing outlasts the one of the other side.
        var outlasting: [Line: Int] = [:]
        // A graver alarm that is over stands beside an open one, and must not part that from its open twins.
        var open: [Line: Int] = [:]
        for alarm in all.sorted(by: { $0.alert.episode.isBefore($1.alert.episode) }) {
            let lines = Line.all(of: alarm.alert)
            let across = lines.compactMap { outlasting[$0] }.filter {
                listed[$0].alert.episode.overlaps(alarm.alert.episode)
            }
            let isActive = !alarm.isOver && alarm.alert.episode.kind == .anomaly && alarm.alert.cause != .system
            let place = [isActive ? lines.compactMap { open[$0] } : [], lines.compactMap { last[$0] } + across].lazy
                .compactMap { Set($0).filter { listed[$0].isSame(asLater: alarm.alert) }.max() }.first
            for line in lines {
                if isActive { open[line] = place ?? listed.count }
                guard let old = last.updateValue(place ?? listed.count, forKey: line), listed[old].isOver,
                    listed[old].alert.episode.isOnOtherSide(of: alarm.alert.episode)
                else { continue }
                outlasting[line] = old
            }
            if let place { listed[place] = listed[place].joined(with: alarm) } else { listed.append(alarm) }
        }
        markReplaced(in: &listed)
        // The first devices of an outage raise individual alarms before there are enough for an incident.
        let outages = IncidentIndex(listed.filter { !$0.isOver && Line($0.alert).series == nil }.map(\.alert))
        return listed.filter { outages.incident(of: $0.alert.episode) == nil }
    }

    /// - Parameter alarms: In the order of their starts.
    private static func markReplaced(in alarms: inout [Alarm]) {
        var last: [Series: Int] = [:]
        for index in alarms.indices {
            let new = alarms[index].alert.episode
            guard new.kind == .anomaly, new.strand == .main, let old = last.updateValue(index, forKey: new.series)
            else { continue }
            if let end = alarms[old].alert.episode.end {
                if new.start.microseconds(since: end) < alarms[old].alert.offDelay { alarms[old].isReplaced = true }
            } else if new.end != nil, alarms[old].alert.fate == alarms[index].alert.fate {
                // A series has one active alarm, so the later one does not wait out its off-delay beside an open one.
                (alarms[index].isReplaced, last[new.series]) = (true, old)
            }
        }
    }

    private mutating func extendShelving(to until: Instant, _ remark: Remark?) {
        if until > shelvedUntil ?? .distantPast { (shelvedUntil, shelved) = (until, remark) }
    }

    /// Maximum gap, in microseconds, between two records of one incident whose senders saw different devices.
    private static let twinsApartMax: Int64 = 20_000_000

    private func isSame(asLater other: Alert) -> Bool {
        if alert.cause == .system {
            return isOver == (other.episode.end != nil) && alert.episode.overlaps(other.episode)
        }
        guard alert.episode.kind == .fleet else {
            // Joined, an active alarm would take the end of one that only seems to be as recent: a silence that a late
            // reading cancelled, or an alarm from before the clock went back.
            if isOver, other.episode.end == nil, alert.through >= other.through { return false }
            // Joined, an alarm that is over would vanish in one that is less urgent, or of no limit.
            let isGraver = other.priority > alert.priority || (other.what == .limit && alert.what != .limit)
            if !isOver, other.episode.end != nil, isGraver { return false }
            return alert.episode.isFollowed(by: other.episode, score: alert.episode.score)
        }
        return other.episode.start.microseconds(since: alert.through) <= Self.twinsApartMax
    }

    private struct Line: Hashable {
        /// Nil for a silence incident, whose devices may report any metric.
        let series: Series?
        let kind: AnomalyEpisode.Kind
        let fate: Alert.Fate
        let strand: AnomalyEpisode.Strand
        private var member: DeviceID?

        /// Two incidents of different devices are two alarms, so an incident has a line for each member.
        static func all(of alert: Alert) -> [Line] {
            var line = Line(alert)
            guard !alert.members.isEmpty else { return [line] }
            return alert.members.keys.map {
                line.member = $0
                return line
            }
        }

        init(_ alert: Alert) {
            (kind, fate, strand) = (alert.episode.kind, alert.fate, alert.episode.strand)
            series = kind == .fleet && alert.cause == .silence ? nil : alert.episode.series
        }
    }

    /// Merges two alarms, keeping this id, the earliest valid acknowledgement and the longer shelving.
    private func joined(with other: Alarm) -> Alarm {
        // An incident stays active while either of its rows is.
        if alert.episode.kind == .fleet, isOver != other.isOver { return isOver ? other : self }
        // A row that was written before the clock was set back must not end a present alarm.
        if !isOver, other.isOver { return self }
        var alarm = self
        alarm.twins.append(other.id)
        alarm.acts = history + other.history.filter { one in !acts.contains { $0.id == one.id } }
        var twin = other.alert
        // Of two ended rows the later end counts, whichever seems to have returned last.
        if isOver, other.isOver {
            twin.through = max(alert.through, twin.through)
            (alarm.alert.through, twin.corrections) = (twin.through, alert.corrections)
        }
        alarm.alert = alarm.alert.joined(with: twin)
        if alert.what == .limit, alert.episode.limitSince != twin.episode.limitSince,
            alert.episode.end ?? .distantFuture <= twin.episode.start
        {
            alarm.alert.times = min(alert.times, .max / 2) + min(twin.times, .max / 2)
        }
        for seen in [acknowledgement, other.acknowledgement].compactMap(\.self).sorted(by: { $0.at < $1.at }) {
            alarm.acknowledgement = seen
            if alarm.acknowledgement(at: seen.at) != nil { break }
        }
        // Seeing an ended alarm of a limit marks all its rows, so an unmarked one came afterwards.
        if let end = alert.episode.end, other.isOver, acknowledgement == nil || other.acknowledgement == nil,
            other.alert.what == .limit,
            end <= other.alert.episode.start
        {
            alarm.acknowledgement = nil
        }
        if let until = other.shelvedUntil { alarm.extendShelving(to: until, other.shelved) }
        return alarm
    }

    /// Sorts unacknowledged alarms first, then by priority, then oldest first.
    package static func inOrder(_ alarms: [Alarm], at now: Instant) -> [Alarm] {
        func key(_ alarm: Alarm) -> (Int, Int, Instant, AlertID) {
            let isSeen = alarm.acknowledgement(at: now) != nil
            return (isSeen ? 1 : 0, -Int(alarm.priority.rawValue), alarm.alert.episode.start, alarm.id)
        }
        return alarms.map { (key($0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
}

extension AnomalyEpisode {
    /// Sets `alarm` to the listed alarm of the same series and time, or else to the incident that the episode is part of.
    package static func linked(_ episodes: [AnomalyEpisode], to alarms: [Alarm]) -> [AnomalyEpisode] {
        let bySeries = Dictionary(grouping: alarms.map(\.alert.episode), by: \.series)
        let incidents = IncidentIndex(alarms.map(\.alert).filter { $0.episode.kind == .fleet })
        return episodes.map { episode in
            let own = bySeries[episode.series] ?? []
            let found = own.first { $0.id == episode.id } ?? own.last(where: episode.overlaps)
            var linked = episode
            linked.alarm = found?.id ?? incidents.incident(of: episode)
            return linked
        }
    }

    package func overlaps(_ other: AnomalyEpisode) -> Bool {
        kind == other.kind && strand == other.strand && start < other.end ?? .distantFuture
            && other.start < end ?? .distantFuture
    }
}
