import Ports
import Telemetry

/// Checks what only the result of all edits can show.
extension PlantDraft {
    /// The most derived metrics of a device.
    private static let formulasMax = 64
    /// A node of 0.3 reads no more limits than these.
    static let olderLimitsMax = 1_000

    /// The last step of every change.
    package mutating func finish() throws(PlantRefusal) {
        if author != nil {
            try checkCounts()
            try checkClauses()
            try checkWork()
        }
        if isFromFile { try checkFormerPaths() }
        fitLimits()
    }

    /// Refuses a change that makes more of something than a plant may have.
    private func checkCounts() throws(PlantRefusal) {
        func check(_ what: String, _ max: Int, _ count: (PlantState) -> Int) throws(PlantRefusal) {
            guard count(plant) <= max || count(plant) <= count(before) else {
                throw .conflict("there would be more than \(max) \(what): remove some")
            }
        }
        let keys = keys
        if hasOlderNodes {
            try check("limits before all nodes are upgraded", Self.olderLimitsMax) { $0.limitsByID.count }
        }
        try check("limits", AlarmLimit.countMax) { $0.limitsByID.count }
        try check("names, places, labels and units", NameLimits.entriesMax) { $0.names.count }
        try check("roles by pattern", RoleRule.countMax) { $0.names.roles.rules.count }
        if keys.contains(where: { $0.kind == Mute.kind }) {
            try check("mutes", Mute.countMax) { $0.mutes.values.count { $0.isInForce(at: time) } }
        }
        let labels = keys.filter {
            guard $0.kind == NameEntry.kind, case .label? = NameField(metric: $0.metric, field: $0.field) else {
                return false
            }
            return true
        }
        for device in Set(labels.map { DeviceID(unchecked: $0.subject) }) {
            try check("labels on one device", NameLimits.labelsMax) { $0.names[device].labels.count }
        }
    }

    private func checkClauses() throws(PlantRefusal) {
        for limit in ownKeys.filter({ $0.kind == AlarmLimit.kind }).sorted().compactMap({ plant.limit($0.subject) }) {
            guard !hasOlderNodes || limit.clauses.isEmpty else {
                throw .conflict("nodes of 0.3 know only the bounds of a limit: upgrade all nodes first")
            }
            guard plant.originals(of: limit).count <= PlantState.exceptionsDepthMax else {
                throw .conflict(
                    "\(limit.id) would be an exception to itself, or to over \(PlantState.exceptionsDepthMax) limits in a row: change `instead_of`"
                )
            }
        }
    }

    /// The work of a place adds to that of the places around it.
    private func checkWork() throws(PlantRefusal) {
        guard keys.contains(where: { $0.kind == PlaceCalendar.kind }) else { return }
        func overworked(_ plant: PlantState) -> Set<String> {
            let all = plant.limitIndex.calendars
            let long = all.filter {
                !$1.work.isEmpty && !RecurringWork.isShortEnough(all.around($0).flatMap(\.work).map(\.hours))
            }
            return Set(long.values.map(\.place))
        }
        guard case let now = overworked(plant), !now.isEmpty, let place = now.subtracting(overworked(before)).min()
        else { return }
        let (stretch, week) = (RecurringWork.stretchHoursMax, RecurringWork.weekHoursMax)
        throw .conflict(
            "with the work of the places around it, \(place) would have over \(stretch) hours at a time or \(week) a week: shorten some"
        )
    }

    /// Why a formula that this change sets could not be computed.
    package var formulaFault: String? {
        for key in keys where key.kind == NameEntry.kind {
            guard case .formula(let metric)? = NameField(metric: key.metric, field: key.field),
                let all = plant.names.formulas[DeviceID(unchecked: key.subject)],
                case let series = Series(device: DeviceID(unchecked: key.subject), metric: metric),
                let formula = plant.names.formula(of: series)
            else { continue }
            if let derived = formula.operands.first(where: { plant.names.formula(of: $0) != nil }) {
                return "needs metrics that \(derived.device) sends, and \(derived.metric) is derived"
            }
            if formula.formula.isJoint, hasOlderNodes {
                return "cannot use another device until all nodes are upgraded"
            }
            if formula.formula.isJoint, plant.names.jointFormulas.count > JointFormulas.countMax {
                return "cannot be added: \(JointFormulas.countMax) use other devices already"
            }
            if all.count > Self.formulasMax || !plant.names.results(of: series).isEmpty {
                return "cannot be added: another one uses \(metric), or \(key.subject) has \(Self.formulasMax)"
            }
        }
        return nil
    }
}
