/// The steps that concern a freezer's sensor and its readings.
enum SensorSteps {
    private static let makes: [Sensor.Make] = [.usual, .usual, .usual, .fahrenheit, .fahrenheit, .celsius, .obscure]

    static func enterReplacement(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.who, where: { $0.isSettled }) else { return }
        var new = Sensor(id: "s\(script.movesCount)", make: makes[step.how % makes.count])
        new.isFahrenheit = new.make == .obscure ? freezer.sensor.isFahrenheit : new.make == .fahrenheit
        enter(new, for: number, freezer.sensor, namesMetric: step.what % 2 == 0, &script)
    }

    private static func enter(_ new: Sensor, for number: Int, _ old: Sensor, namesMetric: Bool, _ script: inout Script)
    {
        let (move, namesMetric) = (script.movesCount, old.make != new.make && (namesMetric || old.make == .obscure))
        script.add(.replace(old, by: new, namesMetric: namesMetric)) {
            $0.freezers[number]?.awaited = (new, move, namesMetric || new.make != .obscure || old.make == .obscure)
            $0.settings.names[new.id] = $0.settings.names[old.id]
            $0.settings.homes[new.id] = $0.settings.homes[old.id]
            $0.settings.kinds[new.id] = $0.settings.kinds[old.id] ?? $0.settings.kinds[new.id]
        }
    }

    /// The fitter comes, or a person explains the metric of a sensor that the fitter has left.
    static func fit(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.who, where: { !$0.isSettled }) else { return }
        if let new = freezer.awaited?.sensor {
            script.add(.swap(out: freezer.sensor, in: new), alarm: .due) { $0.fit(number) }
            if script.world.freezers[number]?.isUnderstood == true { script.drawer.append(freezer.sensor) }
        } else if let old = freezer.sensors.dropLast().last {
            script.add(.replace(old, by: freezer.sensor, namesMetric: true)) {
                $0.freezers[number]?.isUnderstood = true
            }
        }
    }

    static func cancelReplacement(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.who, where: { $0.awaited != nil }),
            let (sensor, move, _) = freezer.awaited
        else { return }
        script.add(.undo(move: move)) {
            $0.freezers[number]?.awaited = nil
            $0.settings.forget(sensor.id)
        }
        forgetPapers(naming: sensor, &script)
    }

    /// The spare has reported from the workshop, or has served in a freezer before.
    static func fitSpare(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.who, where: { $0.isSettled }) else { return }
        let used = step.how % 3 == 0 ? nil : script.drawer.pick(step.what)
        let spare = used ?? Sensor(id: "s\(script.movesCount)")
        if used == nil {
            script.add(.swap(out: nil, in: spare), isChecked: false)
            script.add(.sheet([spare.id], place: World.workshop), isChecked: false)
            script.add(.swap(out: spare, in: nil), isChecked: false)
        }
        forgetPapers(naming: spare, &script)
        enter(spare, for: number, freezer.sensor, namesMetric: true, &script)
        script.add(.swap(out: freezer.sensor, in: spare), alarm: .due) { $0.fit(number) }
        script.drawer = script.drawer.filter { $0 != spare } + [freezer.sensor]
    }

    /// An id that has left its freezer for good means the sensor itself, so nobody can say what older papers mean by it.
    private static func forgetPapers(naming sensor: Sensor, _ script: inout Script) {
        if script.file?.names[sensor.id] != nil { script.file = nil }
        script.changes.removeAll { $0.new.names[sensor.id] != nil }
        script.announced.remove(sensor.id)
    }

    static func deleteOldSensor(_ step: Step, _ script: inout Script) {
        guard let old = script.drawer.pick(step.who) else { return }
        script.drawer.removeAll { $0 == old }
        script.add(.delete(old.id)) { $0.settings.forget(old.id) }
    }

    static func dropBriefly(_ step: Step, _ script: inout Script) {
        guard let (number, freezer) = script.freezer(step.who) else { return }
        script.add(.drop(freezer.sensor, true), isChecked: false) { $0.freezers[number]?.isDropped = true }
        script.add(.drop(freezer.sensor, false)) { $0.freezers[number]?.isDropped = false }
    }

    static func boot(_ step: Step, _ script: inout Script) {
        if let sensor = script.freezer(step.who)?.1.sensor { script.add(.boot(sensor)) { $0.booted.insert(sensor) } }
    }

    static func editRecords(_ step: Step, _ script: inout Script) {
        guard let sensor = script.freezer(step.who)?.1.sensor else { return }
        script.add([.importHistory(sensor), .strike(sensor), .shelveBriefly(sensor.id)][step.how % 3])
    }
}
