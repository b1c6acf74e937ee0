/// The steps that say where a freezer is, and what it and its place are called.
enum PlaceSteps {
    /// Five alarms at once would be one incident.
    private static let freezersMax = 4

    static func install(_ number: Int, in place: Int, isAnnounced: Bool, _ script: inout Script) {
        let (sensor, name) = (Sensor(id: "s\(number)"), "Freezer \(number)")
        let path = script.world.settings.path(place)
        script.add(.swap(out: nil, in: sensor), isChecked: false) { $0.freezers[number] = .init(sensors: [sensor]) }
        script.add(.name(sensor.id, name), isChecked: false) { $0.settings.names[sensor.id] = name }
        script.add(isAnnounced ? .announce(sensor.id, place: path) : .sheet([sensor.id], place: path)) {
            $0.settings.homes[sensor.id] = place
        }
        if isAnnounced { script.announced.insert(sensor.id) } else { script.pinned.insert(sensor.id) }
        script.announcements[sensor.id] = path
    }

    static func openShop(_ step: Step, _ script: inout Script) {
        guard script.world.freezers.count < freezersMax else { return }
        install(script.movesCount, in: 4, isAnnounced: step.how % 2 == 0, &script)
    }

    static func closeShop(_ step: Step, _ script: inout Script) {
        guard script.world.freezers.count > 2, let (number, freezer) = script.freezer(step.who, where: { $0.isSettled })
        else { return }
        let (id, deletes) = (freezer.sensor.id, step.how % 2 == 0)
        script.add(deletes ? .delete(id) : .retire(id)) {
            $0.freezers[number] = nil
            if deletes { $0.settings.forget(id) }
        }
    }

    /// One new name in three is the place's first again.
    static func movePlace(_ step: Step, _ script: inout Script) {
        let old = script.world.settings
        guard let number = script.place(step.who, where: { step.kind == .renamePlace || $0.parent != nil }),
            var place = old.places[number]
        else { return }
        if step.kind == .renamePlace {
            place.name = place.name.prefix { $0 != "-" } + (step.how % 3 == 0 ? "" : "-\(script.movesCount)")
        } else {
            place.parent = script.place(step.how) { $0.parent == nil }
        }
        var new = old
        new.places[number] = place
        guard new != old else { return }
        script.edit(.movePlace(old.path(number), to: new.path(number)), alarm: step.what % 4 == 1 ? .due : .none) {
            $0 = new
        }
    }

    /// The sheet may leave out a replacement that is not yet fitted.
    static func moveFreezer(_ step: Step, _ script: inout Script) {
        guard let (_, freezer) = script.freezer(step.who) else { return }
        let place = step.how % script.world.settings.places.count
        let ids = [freezer.sensor.id, step.what % 3 == 0 ? nil : freezer.awaited?.sensor.id].compactMap { $0 }
        script.edit(.sheet(ids, place: script.world.settings.path(place)), alarm: step.what % 4 == 1 ? .due : .none) {
            for id in ids { $0.homes[id] = place }
        }
        script.announced.subtract(ids)
    }

    static func nameFreezer(_ step: Step, _ script: inout Script) {
        guard let id = script.freezer(step.who)?.1.sensor.id else { return }
        let name = "Chest \(script.movesCount)"
        script.edit(.name(id, name)) { $0.rename(to: $0.names.merging([id: name]) { $1 }) }
    }

    /// A sender names another place, which counts unless a person has set one, or repeats a path that may be outdated.
    static func announce(_ step: Step, _ script: inout Script) {
        let own = step.what % 3 == 0 ? nil : script.freezer(step.who) { script.announced.contains($0.sensor.id) }
        guard let id = (own ?? script.freezer(step.who))?.1.sensor.id else { return }
        let (place, counts) = (step.how % script.world.settings.places.count, script.announced.contains(id))
        if counts || script.pinned.contains(id) { script.announcements[id] = script.world.settings.path(place) }
        guard let path = script.announcements[id] else { return }
        script.add(.announce(id, place: path), alarm: .due) { if counts { $0.settings.homes[id] = place } }
    }
}
