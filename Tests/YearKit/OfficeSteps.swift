/// The steps that change limits, phones, holds and rights.
enum OfficeSteps {
    private static let limits = ["frozen", "ice", "stock", "probe"]
    private static let phones = ["anna", "ben", "cleo"]

    /// A limit for one freezer is written for its sensor, and any other for the usual make.
    static func setLimit(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.what, where: { $0.isUnderstood }) else { return }
        let (id, place) = (limits[step.who % limits.count], step.what % script.world.settings.places.count)
        let scope: Settings.Limit.Scope = [.place(place), .freezer(number), .all][step.how % 5 / 2]
        var limit = Settings.Limit(
            scope: scope, celsius: id == "probe" ? nil : -30...(step.how / 5 % 3 == 2 ? -10 : -15),
            isHigh: step.who / 4 % 3 != 2)
        if step.kind == .setClause, limit.celsius != nil {
            limit.clause = step.what / 6 % 3 == 0 ? .whileOpen : .whileRunning
        }
        var sensor = scope == .freezer(number) ? freezer.sensor : Sensor(id: "")
        if let new = freezer.awaited?.sensor, new.make == sensor.make, step.how % 5 == 3 { sensor = new }
        var text = LimitText(
            id: id, type: sensor.metric,
            bounds: limit.celsius.map { sensor.value($0.lowerBound)...sensor.value($0.upperBound) },
            isHigh: limit.isHigh)
        text.clause = limit.clause
        if scope == .freezer(number) { text.device = sensor.id }
        if scope == .place(place) { text.place = script.world.settings.path(place) }
        script.edit(.setLimit(text)) { $0.limits[id] = limit }
    }

    static func setPhone(_ step: Step, _ script: inout Script) {
        let settings = script.world.settings
        guard let id = script.freezer(step.what)?.1.sensor.id else { return }
        let place = Settings.Rule.place(step.what % settings.places.count)
        let rules = [place, .devices([settings.names[id] ?? id]), .devices([id]), .type, .high, .nothing, place]
        let (name, rule) = (phones[step.who % phones.count], rules[step.how % rules.count])
        script.edit(.setPhone(name, rule: settings.text(of: rule))) { $0.phones[name] = rule }
    }

    static func remove(_ step: Step, _ script: inout Script) {
        let settings = script.world.settings
        if step.kind == .removeLimit, settings.limits.count > 1, let id = settings.limits.keys.sorted().pick(step.who) {
            script.edit(.removeLimit(id)) { $0.limits[id] = nil }
        }
        if step.kind == .removePhone, settings.phones.count > 1, let name = settings.phones.keys.sorted().pick(step.who)
        {
            script.edit(.removePhone(name)) { $0.phones[name] = nil }
        }
    }

    static func fallback(_ step: Step, _ script: inout Script) {
        if script.world.settings.fallback != nil, step.how % 2 == 0 {
            script.edit(.removeFallback) { $0.fallback = nil }
        } else if let name = script.world.settings.phones.keys.sorted().pick(step.who) {
            script.edit(.setFallback(name)) { $0.fallback = name }
        }
    }

    static func mute(_ step: Step, _ script: inout Script) {
        if let (number, freezer) = script.freezer(step.who, where: { $0.mute != nil }) {
            script.add(.unmute(freezer.sensor.id)) { $0.freezers[number]?.mute = nil }
        } else if let (number, freezer) = script.freezer(step.who) {
            let hold: World.Hold = step.how % 2 == 0 ? .endless : .week
            script.add(.mute(freezer.sensor.id, isEndless: hold == .endless)) { $0.freezers[number]?.mute = hold }
        }
    }

    static func work(_ step: Step, _ script: inout Script) {
        if script.world.placeOfWork != nil {
            script.add(.endWork) { $0.placeOfWork = nil }
        } else if let place = script.place(step.who) {
            script.add(.work(place: script.world.settings.path(place))) { $0.placeOfWork = place }
        }
    }

    static func changeRights(_ step: Step, _ script: inout Script) {
        guard let place = script.place(step.what) else { return }
        let (holders, path) = (script.world.settings.holders, script.world.settings.path(place))
        let known = step.kind == .admit ? nil : holders.keys.sorted().pick(step.who)
        let name = known ?? "holder\(script.movesCount)"
        switch (step.kind, holders[name]) {
        case (.revoke, let holder?):
            script.edit(holder == .key ? .revokeKey(name) : .dismiss(name)) { $0.holders[name] = nil }
        case (.admit, _) where step.how % 2 == 1: script.edit(.issueKey(name)) { $0.holders[name] = .key }
        case (.revoke, nil), (_, .key): break
        default:
            script.edit(known == nil ? .invite(name, place: path) : .assign(name, place: path)) {
                $0.holders[name] = .person(place: place)
            }
        }
    }

    /// Starling may refuse to undo any change but the last. No undo brings back a person, a key or a phone.
    static func undo(_ step: Step, _ script: inout Script) {
        guard let (move, old, new) = Array(script.changes.suffix(5)).pick(step.who),
            let result = script.world.settings.undoing(from: old, to: new)
        else { return }
        guard old.holders.count <= new.holders.count, old.phones.count <= new.phones.count else {
            return script.add(.undo(move: move), mayBeRefused: true)
        }
        let mayBeRefused = move != script.movesCount - 1 || (old.places != new.places && !new.holders.isEmpty)
        script.edit(.undo(move: move), mayBeRefused: mayBeRefused) { $0 = result }
    }

    static func useFile(_ step: Step, _ script: inout Script) {
        if step.kind == .keepFile {
            script.file = script.world.settings
            script.add(.keepFile, isChecked: false)
        } else if let file = script.file, file.phones.keys.allSatisfy({ script.world.settings.phones[$0] != nil }) {
            script.edit(.applyFile, alarm: .possible) { $0.apply(file: file) }
        }
    }
}
