/// An act, and the truth after it.
struct Move {
    /// What a watch that the act ends must cause, besides `loses` in an answer.
    enum Alarm { case none, possible, due }

    let act: Act
    let world: World
    var manner: Manner
    var alarm = Alarm.none
    var mayBeRefused = false
    /// False for a move that only prepares the next.
    var isChecked = true
}

/// Collects the moves of a year, and what people remember between them.
struct Script {
    var world = World()
    var moves: [Move] = []
    var node = 0
    var file: Settings?
    var changes: [(move: Int, old: Settings, new: Settings)] = []
    /// The sensors whose place only their sender has given, and those whose place a person has set for good.
    var announced: Set<String> = []
    var pinned: Set<String> = []
    /// What each sender has last said.
    var announcements: [String: String] = [:]
    /// The sensors that were taken out.
    var drawer: [Sensor] = []
    private(set) var movesCount = 0

    mutating func add(
        _ act: Act, alarm: Move.Alarm = .none, mayBeRefused: Bool = false, isChecked: Bool = true,
        _ effect: (inout World) -> Void = { _ in }
    ) {
        effect(&world)
        let manner = Manner(number: movesCount, node: node, acceptsLosses: alarm == .none)
        moves.append(
            Move(act: act, world: world, manner: manner, alarm: alarm, mayBeRefused: mayBeRefused, isChecked: isChecked)
        )
        movesCount += 1
    }

    /// Adds a change that somebody may try to undo later.
    mutating func edit(
        _ act: Act, alarm: Move.Alarm = .none, mayBeRefused: Bool = false, _ effect: (inout Settings) -> Void
    ) {
        let (old, number) = (world.settings, movesCount)
        add(act, alarm: alarm, mayBeRefused: mayBeRefused) { effect(&$0.settings) }
        if old != world.settings { changes.append((number, old, world.settings)) }
        announced = announced.filter {
            old.homes[$0].map(old.path) == world.settings.homes[$0].map(world.settings.path)
        }
    }

    func freezer(_ choice: Int, where isFit: (World.Freezer) -> Bool = { _ in true }) -> (Int, World.Freezer)? {
        world.freezers.filter { isFit($0.value) }.sorted { $0.key < $1.key }.pick(choice).map { ($0.key, $0.value) }
    }

    /// One of the places that have a freezer.
    func place(_ choice: Int, where isFit: (Settings.Place) -> Bool = { _ in true }) -> Int? {
        let places = world.settings.places.filter { number, place in
            isFit(place) && world.freezers.values.contains { world.isFreezer($0, in: number) }
        }
        return places.keys.sorted().pick(choice)
    }

    /// Two shops with three freezers, limits and phones.
    static var opening: Script {
        var script = Script()
        script.world.settings.places = [
            0: .init(name: "Abbey"), 1: .init(name: "Cellar", parent: 0), 2: .init(name: "Bridge"),
            3: .init(name: "Cold room", parent: 2), 4: .init(name: "Canal"), 5: .init(name: "Kühlhaus", parent: 0),
        ]
        script.add(.swap(out: nil, in: .bystander))
        script.add(.setPhone(World.office, rule: "only type none"))
        for (number, place) in [1, 5, 3].enumerated() {
            PlaceSteps.install(number, in: place, isAnnounced: number == 1, &script)
        }
        for step in [Step(.setPhone), Step(.setPhone, 1, 0, 2), Step(.setLimit), Step(.setLimit, 1, 2, 2)] {
            script.take(step)
        }
        script.changes = []
        for index in script.moves.indices { script.moves[index].isChecked = false }
        script.add(.machines(.upgrade))
        return script
    }

    /// Adds no move if the step finds nothing to act on.
    mutating func take(_ step: Step) {
        node = (step.who + step.how + step.what) % 3
        let take: (Step, inout Script) -> Void =
            switch step.kind {
            case .renamePlace, .movePlace: PlaceSteps.movePlace
            case .moveFreezer: PlaceSteps.moveFreezer
            case .nameFreezer: PlaceSteps.nameFreezer
            case .announce: PlaceSteps.announce
            case .openShop: PlaceSteps.openShop
            case .closeShop: PlaceSteps.closeShop
            case .enterReplacement: SensorSteps.enterReplacement
            case .fit: SensorSteps.fit
            case .cancelReplacement: SensorSteps.cancelReplacement
            case .fitSpare: SensorSteps.fitSpare
            case .deleteOldSensor: SensorSteps.deleteOldSensor
            case .dropBriefly: SensorSteps.dropBriefly
            case .boot: SensorSteps.boot
            case .editRecords: SensorSteps.editRecords
            case .setLimit, .setClause: OfficeSteps.setLimit
            case .switchCue: TimeSteps.switchCue
            case .setHolidays: TimeSteps.setHolidays
            case .setRota: TimeSteps.setRota
            case .setKind: KindSteps.setKind
            case .setKindLimit: KindSteps.setKindLimit
            case .setException: KindSteps.setException
            case .setPhone: OfficeSteps.setPhone
            case .removeLimit, .removePhone: OfficeSteps.remove
            case .fallback: OfficeSteps.fallback
            case .mute: OfficeSteps.mute
            case .work: OfficeSteps.work
            case .admit, .assign, .revoke: OfficeSteps.changeRights
            case .undo: OfficeSteps.undo
            case .keepFile, .applyFile: OfficeSteps.useFile
            case .backUp: { $1.add(.machines(.backUp), isChecked: false) }
            case .restore: { $1.add(.machines(.restore)) }
            case .lag: { $1.add(.machines(.lag), isChecked: false) }
            case .failOver: { $1.add(.machines(.failOver)) }
            case .restart: { $1.add(.machines(.restart($0.who % 3))) }
            case .setClock: { $1.add(.machines(.setClock($0.who % 3, minutesAhead: $0.how % 21 - 10))) }
            case .emptyDisks: { $1.emptyDisks($0.how % 3 == 0 ? [0, 1, 2] : [$0.who % 3]) }
            case .passMonth: { $1.passMonth() }
            }
        take(step, &self)
    }

    private mutating func emptyDisks(_ nodes: [Int]) {
        add(.machines(.stopStore), isChecked: false) { $0.isStoreAway = true }
        for node in nodes { add(.machines(.emptyDisk(node)), isChecked: node == nodes.last) }
        add(.machines(.startStore)) { $0.isStoreAway = false }
    }

    private mutating func passMonth() {
        add(.machines(.passMonth)) { world in
            world.placeOfWork = nil
            for (number, freezer) in world.freezers where freezer.mute == .week { world.freezers[number]?.mute = nil }
        }
    }
}

extension Array {
    func pick(_ choice: Int) -> Element? { isEmpty ? nil : self[choice % count] }
}
