/// The steps that give freezers a kind, and set limits by kind and exceptions to limits.
enum KindSteps {
    private static let kinds = ["chest", "chest", "walk-in"]

    static func setKind(_ step: Step, _ script: inout Script) {
        guard let (_, freezer) = script.freezer(step.who) else { return }
        let (ids, kind) = (
            [freezer.sensor.id, freezer.awaited?.sensor.id].compactMap { $0 }, kinds[step.how % kinds.count]
        )
        script.edit(.setKind(ids, kind), alarm: step.what % 4 == 1 ? .due : .none) {
            for id in ids { $0.kinds[id] = kind }
        }
    }

    static func setKindLimit(_ step: Step, _ script: inout Script) {
        let (id, kind) = (["frozen", "by-kind"][step.who % 2], kinds[step.how % kinds.count])
        let limit = Settings.Limit(
            scope: .kind(kind), celsius: -30...(step.what % 3 == 2 ? -10 : -15), isHigh: step.what % 2 == 0)
        let text = LimitText(
            id: id, type: Sensor.Make.usual.rawValue, kind: kind.uppercased(), bounds: limit.celsius,
            isHigh: limit.isHigh)
        script.edit(.setLimit(text)) { $0.limits[id] = limit }
    }

    /// It is written for the freezer's sensor, and is wider than any other limit.
    static func setException(_ step: Step, _ script: inout Script) {
        let originals = script.world.settings.limits.filter { $1.celsius != nil && $1.insteadOf == nil }.keys.sorted()
        guard let (number, freezer) = script.freezer(step.who, where: { $0.isUnderstood }),
            let original = originals.pick(step.how)
        else { return }
        let limit = Settings.Limit(
            scope: .freezer(number), celsius: -40 ... -8, isHigh: step.what % 3 != 2, insteadOf: original)
        let text = LimitText(
            id: "exception", type: freezer.sensor.metric, device: freezer.sensor.id, insteadOf: original,
            bounds: freezer.sensor.value(-40)...freezer.sensor.value(-8), isHigh: limit.isHigh)
        script.edit(.setLimit(text)) { $0.limits[text.id] = limit }
    }
}
