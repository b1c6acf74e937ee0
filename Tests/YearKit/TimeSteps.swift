/// The steps that decide when limits apply, and who is on duty.
enum TimeSteps {
    static func switchCue(_ step: Step, _ script: inout Script) {
        let isOn = step.how % 3 == 0
        script.add(.setCue(isOn: isOn)) { $0.isRunning = isOn }
    }

    static func setHolidays(_ step: Step, _ script: inout Script) {
        guard let place = script.place(step.who) else { return }
        let isClosed = script.world.settings.holidays[place] == nil
        script.edit(.setHolidays(place: script.world.settings.path(place), isClosed)) {
            $0.holidays[place] = isClosed ? true : nil
        }
    }

    /// The phones take turns at being first. Now and then the rota goes.
    static func setRota(_ step: Step, _ script: inout Script) {
        guard let place = script.place(step.who) else { return }
        let phones = script.world.settings.phones.keys.sorted()
        let who = step.what % 5 == 0 ? [] : phones.indices.map { phones[($0 + step.how) % phones.count] }
        script.edit(.setRota(place: script.world.settings.path(place), who: who)) {
            $0.rotas[place] = who.isEmpty ? nil : who
        }
    }
}
