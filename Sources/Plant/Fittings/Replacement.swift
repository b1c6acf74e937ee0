package import Ports
package import Telemetry

/// A person's request that a new sensor take over from an old one.
package struct Replacement: Sendable {
    package let old: DeviceID
    package let new: DeviceID
    /// Nil for now.
    package var at: Instant?
    /// The new name of each old metric.
    package var metrics: [Metric: Metric] = [:]
    /// Whether the old sensor has readings after the first of the new one, which must then have been elsewhere.
    package var haveOverlapped = false
    /// The time of the new sensor's first reading, which an import can put before the `firstSeen` of its row.
    package var firstReading: Instant?

    package static let metricsMax = 1_000

    package init(_ old: DeviceID, by new: DeviceID) { (self.old, self.new) = (old, new) }

    /// The same request again corrects the time and the metrics.
    /// - Parameter rows: What the store knows of the two sensors.
    @discardableResult
    package func enter(in draft: inout PlantDraft, seeing rows: [DeviceRow]) throws(PlantRefusal) -> Fitting {
        let fittings = draft.plant.names.fittings
        // A person can still correct the metrics when the old sensor is in use elsewhere.
        let last = fittings[old].last.flatMap {
            $0.old == old && ($0.reused == nil || fittings[new].last == $0) ? $0 : nil
        }
        if let last, fittings.isVacated(last) {
            throw .conflict(
                "\(last.new) replaced it, and has gone elsewhere: undo that, or name the new sensor by hand")
        }
        if let last, last.new != new {
            throw .conflict("\(last.new) replaces it already: replace that one, or undo that change")
        }
        let known = last.flatMap { draft.plant.record(of: $0.key) }
        var record = if let known { known } else { try fresh(in: draft, spare: rows.first { $0.device == new }) }
        if let at {
            try check(at, of: record.fitting, in: draft)
            (record.fitting.at, record.fitting.dating, draft.since) = (at, .person, at)
        }
        let targets = Set(metrics.values)
        guard targets.count == metrics.count else {
            throw .conflict("two old metrics cannot go on as one: give each its own")
        }
        record.chosen = record.chosen.filter { !targets.contains($0.value) }.merging(metrics) { $1 }
        var course = FittingCourse(record)
        course.advance(in: &draft, seeing: rows)
        try check(course.record.fitting, rows)
        draft.reason = "replaced the sensor \(old) by \(new)"
        return course.record.fitting
    }

    private func fresh(in draft: PlantDraft, spare: DeviceRow?) throws(PlantRefusal) -> FittingRecord {
        let (names, fittings) = (draft.plant.names, draft.plant.names.fittings)
        guard old != new else { throw .conflict("a sensor cannot replace itself: give the id of the new one") }
        if let last = fittings[new].last {
            guard last.takenOver != nil else {
                throw .conflict(
                    "\(last.new) has not taken over from \(last.old) yet: wait for that, or undo that change")
            }
            guard last.old == new || isOutOfService(spare, in: draft.plant) else {
                throw .conflict(
                    "\(new) is in use in place of \(last.old): replace it first, or switch it off and retire it")
            }
        }
        guard fittings[old].last?.hasBegun != false else {
            throw .conflict("\(old) is not fitted yet: undo that replacement, and enter the right one")
        }
        guard fittings.ancestry(of: old).count < Fittings.chainMax else {
            throw .conflict("its history goes through \(Fittings.chainMax) devices already: name the new one by hand")
        }
        // The time of entry orders a chain, also if a clock is wrong.
        let earlier = fittings[old] + fittings[new] + draft.plant.fittingRecords[old, default: []].map(\.fitting)
        let entered = earlier.reduce(draft.time) { max($0, $1.entered.advanced(byMicroseconds: 1)) }
        var record = FittingRecord(Fitting(old, by: new, entered: entered))
        (record.fitting.at, record.place, record.author) = (draft.time, names[new].place, draft.author)
        if fittings.exit(of: new) == nil { record.newFirstHeard = firstReading ?? spare?.firstSeen }
        let isElsewhere = names.places[new].map { $0 != names.places[old] } ?? false
        record.fitting.isSpare = haveOverlapped || isElsewhere || !fittings[new].isEmpty
        return record
    }

    /// A sensor whose replacement was taken back is out of service until it is heard again.
    private func isOutOfService(_ row: DeviceRow?, in plant: PlantState) -> Bool {
        guard let row, !row.isHidden else { return true }
        return plant.fittingRecords[row.device, default: []].contains {
            $0.fitting.takenOver != nil && row.lastHeard < $0.withdrawal?.at ?? .distantPast
        }
    }

    private func check(_ at: Instant, of fitting: Fitting, in draft: PlantDraft) throws(PlantRefusal) {
        guard !fitting.hasBegun || at <= draft.time else {
            throw .conflict("this replacement holds already: undo it, and enter it with the later time")
        }
        let fittings = draft.plant.names.fittings
        for other in fittings[old] + fittings[new] where other.key != fitting.key {
            guard other.entered < fitting.entered ? at < other.at : at > other.at else { continue }
            throw .conflict("\(other.new) replaced \(other.old) at \(other.at): give a time that keeps the order")
        }
    }

    private func check(_ fitting: Fitting, _ rows: [DeviceRow]) throws(PlantRefusal) {
        let sent = rows.first { $0.device == old }.map { Set($0.metrics + $0.metrics.compactMap(\.family)) }
        for (from, to) in metrics.sorted(by: { $0.key < $1.key }) {
            guard sent?.contains(from) ?? true else {
                throw .conflict("\(old) has no metric \(from): give the old metric first, and then the new one")
            }
            guard fitting.matches[old: from].new == to else {
                throw .conflict("the unit of \(from) cannot be converted to that of \(to): correct one of them")
            }
        }
    }
}
