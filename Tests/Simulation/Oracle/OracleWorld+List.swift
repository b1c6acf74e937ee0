import Core
import Detection
import Ports
import Telemetry

/// Checks the alarm list.
extension OracleWorld {
    func expect(_ isSo: Bool, _ finding: StaticString, _ detail: @autoclosure () -> String) {
        expect(isSo, "\(finding): at \(age) s, \(detail())")
    }

    func checkList(_ listed: [Alarm]) {
        guard weather.storeSettled(from: age - Self.idleTick, for: Self.idleTick) == age else { return }
        let settings = settings
        for alarm in listed { OracleStatusJudge(world: self).check(alarm, settings) }
        guard age - wellSince >= Self.bound else { return }
        for (number, duty) in truth.duties.enumerated() where !duty.isWorse && age >= duty.known.lowerBound + Self.bound
        {
            let pair = OracleNotes.Pair(receiver: -1, number: number)
            if duty.known.contains(age) || (!duty.kind.isFleeting && notes.met.insert(pair).inserted) {
                checkIsListed(duty, listed)
            }
        }
        for alarm in listed where alarm.alert.episode.kind != .fleet && alarm.id.kind == nil { checkIsJustified(alarm) }
        OracleExtrasJudge(world: self).check(listed)
    }

    private func checkIsListed(_ duty: OracleTruth.Duty, _ listed: [Alarm]) {
        let probe = plant.probes[duty.probe]
        let own = listed.filter { alarm in
            let episode = alarm.alert.episode
            guard alarm.alert.priority >= duty.priority else { return false }
            if duty.kind.isFleeting { return episode.series == probe.series && alarm.id.kind == duty.kind }
            guard duty.kind == .silence else {
                return episode.series == probe.series && alarm.alert.what == .limit
                    && (episode.value < 0) == (duty.kind == .below)
            }
            return alarm.alert.cause == .silence
                && (episode.kind == .fleet || episode.series.device == probe.series.device)
        }
        var what: String { plant.words(duty) }
        guard duty.known.contains(age) else {
            let (from, to) = (stamp(of: duty.span.lowerBound, probe), stamp(of: duty.span.upperBound, probe))
            let isCovered = own.contains { alarm in
                // After a step of the clock, only the order of events tells which faults an alarm covers.
                guard weather.clockSteps.allSatisfy({ $0 > max(age, duty.span.upperBound) }) else {
                    return !alarm.isOver || notes.hasTaken(alarm, faultOf: duty.span.lowerBound, stamps: (from, to))
                }
                return alarm.alert.episode.start < to && alarm.alert.episode.end ?? .distantFuture > from
            }
            return expect(isCovered, "a fault is in no alarm", what)
        }
        let open = own.filter { !$0.isOver }
        expect(!open.isEmpty, "a fault lasts, and has no active alarm", what)
        let lasting = truth.breaches.filter { $0.probe == duty.probe && $0.span.overlaps(duty.span) }
        guard duty.kind.isOfLimit, !open.isEmpty, !lasting.contains(where: \.isBlurred) else { return }
        let starts = lasting.map { stamp(of: $0.span.lowerBound, probe) }
        let shown = open.compactMap(\.alert.episode.limitBrokenSince)
        // After a clock was set back, an earlier fault of the same alarm may have the latest time, which counts.
        let passed = truth.breaches.filter { $0.probe == duty.probe && $0.span.lowerBound < duty.span.lowerBound }
            .map { stamp(of: $0.span.lowerBound, probe) }
            .filter { $0 > stamp(of: duty.span.lowerBound, probe) }
        expect(
            shown.contains(where: (starts + passed).contains), "an alarm has the wrong limit_since",
            "\(shown.map(seconds)), \(what)")
    }

    /// An alarm needs a fault, and ends when that is over.
    private func checkIsJustified(_ alarm: Alarm) {
        let episode = alarm.alert.episode
        guard let index = plant.probes.firstIndex(where: { $0.series == episode.series }) else { return }
        let probe = plant.probes[index]
        let breaches = truth.breaches.filter { $0.probe == index && $0.span.lowerBound <= age }
        if episode.kind == .anomaly, let priority = AlarmLimit.priority(of: episode.model) {
            let isDue = breaches.contains {
                $0.limit.priority >= priority && ($0.isBlurred || $0.span.count >= $0.patience)
            }
            expect(isDue, "a brief excursion is an alarm", words(episode))
        }
        // The owner's last word counts for a minute.
        let settled = age - Self.bound - 60
        guard !alarm.isOver, wellSince <= settled else { return }
        if episode.kind == .silence {
            let recent = probe.samples.count {
                (settled - 2 * probe.interval...(age)).contains($0.arrival) && $0.arrival == $0.at
            }
            expect(
                probe.interval == 0 || recent < (age - settled) / probe.interval + 2,
                "a series reports, and its silence lasts", words(episode))
            var last = probe.samples.last { stamp(of: $0.at, probe) == alarm.alert.through }?.arrival ?? .max
            // The silence after a reading of a clock that went back is dated at the end of the silence before.
            if alarm.alert.times > 1, let told = ends.firstTold(alarm),
                let latest = probe.samples.last(where: { $0.arrival < told }),
                stamp(of: latest.at, probe) < alarm.alert.through
            {
                last = max(last, latest.arrival)
            }
            // A reading that is only in the store does not show that its device is back.
            let isOver = probe.samples.contains { sample in
                last < sample.at && sample.arrival == sample.at && sample.at <= settled
                    && !weather.losses.contains { $0.contains(sample.at) }
            }
            expect(!isOver, "a silence outlasts the next reading", words(episode))
        } else if models.model(for: probe.series.metric) == nil {
            let isBroken = breaches.contains { $0.overAt > settled && (episode.value < 0) == ($0.kind == .below) }
            // A swing ends the alarm once the other side's `for` has run out.
            let isSwinging = breaches.contains { $0.overAt > settled && $0.span.lowerBound + $0.patience > settled }
            // Even without a model, the detector may report a change of level that no limit covers.
            let hasLeapt =
                episode.model == Detector.untrained.id && probe.hasLeapt(to: episode.value, by: age, holdingAt: settled)
            expect(isBroken || isSwinging || hasLeapt, "an alarm is active without a fault", words(episode))
        }
    }

}
