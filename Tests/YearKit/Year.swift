/// Lives through a schedule, and compares what Starling does with the truth (docs/develop/testing.md).
struct Year {
    struct Breach: Error, CustomStringConvertible {
        enum Law {
            case silence, wrongPhone, untoldLoss, falseLoss, gaps, refusal, disagreement, rights, entry
            case falseRecovery, missingEnd, past, twoAnswers
        }

        let law: Law
        let description: String
    }

    /// Shows that the checks had something to check.
    struct Tally {
        var (acts, refused, thawsRung, probesRung, toldAuthor, toldPhone) = (0, 0, 0, 0, 0, 0)
        var (recoveries, otherEnds, breachesLogged, corrections) = (0, 0, 0, 0)
    }

    private let premises: any Premises
    private var world = World()
    private var story: [Move] = []
    /// The sensors without a name that have reported from the workshop.
    private var shelf: [String] = []
    private var mayAlarm = false
    private var thawsCount = 0
    private var thaws = Thaws()
    private var diary = Diary()
    /// The truth since the phones were last checked.
    private var unsettled = [World()]
    private var tally: Tally

    /// - Returns: The first breach of a law.
    static func live(_ steps: [Step], on premises: any Premises, tally: inout Tally) async throws -> Breach? {
        var year = Year(premises: premises, tally: tally)
        defer {
            tally = year.tally
            tally.recoveries += year.thaws.recoveriesCount
            tally.breachesLogged += year.diary.breachesCount
            tally.corrections += year.diary.correctionsCount
            tally.otherEnds += year.thaws.otherEndsCount
        }
        do { try await year.live(steps) } catch let breach as Breach { return breach }
        return nil
    }

    /// Leaves out steps for as long as the same law is broken.
    static func shrink(_ steps: [Step], _ breach: Breach, on premises: () async throws -> any Premises) async throws
        -> (steps: [Step], breach: Breach)
    {
        var (steps, breach, tally) = (steps, breach, Tally())
        for length in [8, 4, 2, 1, 1] {
            for end in stride(from: steps.count, to: 0, by: -length) {
                let fewer = Array(steps[..<max(0, end - length)] + steps[end...])
                if let found = try await live(fewer, on: premises(), tally: &tally), found.law == breach.law {
                    (steps, breach) = (fewer, found)
                }
            }
        }
        return (steps, breach)
    }

    private init(premises: any Premises, tally: Tally) { (self.premises, self.tally) = (premises, tally) }

    private mutating func live(_ steps: [Step]) async throws {
        var script = Script.opening
        for move in exchange(&script.moves, with: []) { _ = try await make(move) }
        story = []
        for (index, step) in steps.enumerated() {
            var (next, isMade) = (script, true)
            next.take(step)
            for move in exchange(&next.moves, with: []) where isMade { isMade = try await make(move) }
            if isMade { script = next }
            if !premises.isVirtual, index % 6 == 5 || index == steps.count - 1 { try await thaw() }
        }
        if !premises.isVirtual, world.settings.limits.values.contains(where: { $0.celsius == nil }) {
            try await suffer(.probeFails)
        }
        try await checkAlarms(due: [])
    }

    private func require(_ holds: Bool, _ law: Breach.Law, _ words: @autoclosure () -> String) throws {
        guard !holds else { return }
        let lines = story.map { "  \($0.manner.number). on n\($0.manner.node): \($0.act)" }
        throw Breach(law: law, description: (["\(law): \(words()), after"] + lines).joined(separator: "\n"))
    }

    /// - Returns: false if nothing has happened.
    private mutating func make(_ move: Move) async throws -> Bool {
        (premises as? any LivedPremises)?.warm(thaws.sensors(in: world, move.world))
        let outcome = try await premises.perform(move.act, move.manner)
        story.append(move)
        if case .refused(let words) = outcome {
            try require(move.mayBeRefused, .refusal, words)
            tally.refused += 1
        }
        guard case .done(let loses) = outcome else {
            story.removeLast()
            return false
        }
        tally.acts += 1
        try await checkLosses(of: move, since: exchange(&world, with: move.world), told: loses)
        unsettled.append(world)
        if case .delete(let id) = move.act { diary.forget(id) }
        if let logged = premises as? any LoggedPremises { diary.follow(move, on: logged) }
        guard move.isChecked else { return true }
        if let lived = premises as? any LivedPremises { try await liveOn(after: move, lived) }
        if premises.isVirtual || world.isStoreAway { try await thaw() }
        if premises.isVirtual { for mishap in [Mishap.probeFails, .probeDies] { try await suffer(mishap) } }
        try await checkNodes()
        guard !world.isStoreAway else { return true }
        if let logged = premises as? any LoggedPremises { try await checkLogs(after: move, logged) }
        let (listed, unheard) = (try await premises.unheard() ?? [], world.unheard)
        try require(
            listed.intersection(world.sensors.map { $0.id }) == unheard, .gaps,
            "\(unheard.sorted()) reach nobody, and Starling lists \(listed.sorted())")
        return true
    }

    /// Reads the log of the plant and that of one place, each on another node.
    private mutating func checkLogs(after move: Move, _ premises: any LoggedPremises) async throws {
        diary.live(in: world, on: premises)
        for (turn, place) in [nil, move.manner.number % world.settings.places.count].enumerated() {
            let log = try await premises.log(of: place.map(world.settings.path), on: (move.manner.node + turn + 1) % 3)
            if let breach = diary.check(log, of: place, world.settings) { try require(false, breach.law, breach.words) }
        }
    }

    /// Checks what the act has done to the open alarms. Then a freezer may fail, or be mended.
    private mutating func liveOn(after move: Move, _ premises: any LivedPremises) async throws {
        for isChanging in move.manner.number % 3 == 0 ? [false] : [false, true] {
            if isChanging { thaws.change(move.manner.number / 3 + move.manner.node, in: world) }
            premises.warm(thaws.sensors(in: world))
            let (messages, worlds) = (try await premises.settle(), exchange(&unsettled, with: [world]))
            let breach = thaws.take(messages, between: worlds, unusual: premises.unusual)
            if let breach { try require(false, breach.law, breach.words) }
        }
    }

    private mutating func checkLosses(of move: Move, since old: World, told: Set<String>) async throws {
        var told = told
        if case .sheet(let ids, World.workshop) = move.act { shelf = ids }
        if case .replace(_, let spare, _) = move.act, exchange(&shelf, with: []).contains(spare.id),
            old.settings.limits.values.contains(where: { $0.scope == .all })
        {
            try require(told.remove(spare.id) != nil, .untoldLoss, "the workshop loses its watched sensor")
        }
        let losers = world.losers(since: old)
        let named = Set(old.freezers.filter { told.contains($0.value.sensor.id) }.keys)
        if move.act.route != nil {
            try require(losers.isSubset(of: named), .untoldLoss, "freezers \(losers) lose, and `loses` has \(told)")
            try require(
                losers.isEmpty ? told.isEmpty : named == losers, .falseLoss,
                "freezers \(losers) lose, and `loses` has \(told)")
            tally.toldAuthor += losers.count
        }
        if move.alarm == .possible, !losers.isEmpty { mayAlarm = true }
        try await checkAlarms(due: move.alarm == .due ? losers : [])
    }

    private mutating func checkAlarms(due: Set<Int>) async throws {
        let alarms = try await premises.lossAlarms(areAwaited: !due.isEmpty)
        try require(alarms.isEmpty || !due.isEmpty || mayAlarm, .falseLoss, "nothing is lost, but \(alarms)")
        for number in due {
            // An alarm names three series, and counts the rest.
            let signs = (world.freezers[number]?.sensors ?? []).map { "(\($0.id))" } + ["In all"]
            try require(
                signs.contains { alarms.joined().contains($0) }, .untoldLoss,
                "freezer \(number) loses, and the office gets \(alarms)")
        }
        tally.toldPhone += due.count
        if premises.isVirtual { mayAlarm = false }
    }

    /// Real nodes take a second thaw within an hour as the same alarm, so there the freezers get too cold in between.
    private mutating func thaw() async throws {
        let others: [Double] = premises.isVirtual ? [-12, -17, -35] : [-35]
        let turn = others[thawsCount % others.count]
        for celsius in [-5, turn] {
            try await suffer(.reaches(celsius: celsius))
        }
        thawsCount += 1
    }

    private mutating func suffer(_ mishap: Mishap) async throws {
        let due = world.rings(at: mishap)
        let rung = try await premises.rings(at: mishap, of: world.sensors, awaited: due)
        try require(due.isSubset(of: rung), .silence, "\(mishap) does not ring \(due.subtracting(rung))")
        try require(rung == due, .wrongPhone, "\(mishap) rings \(rung.subtracting(due))")
        let count = Set(rung.map { $0.sensor }).count
        if case .reaches(let celsius) = mishap {
            if celsius > Sensor.usualCelsius { tally.thawsRung += count }
        } else {
            tally.probesRung += count
        }
    }

    private func checkNodes() async throws {
        let (ids, admitted) = (world.sensors.map { $0.id }, world.admitted)
        func check(_ views: [NodeView]) throws {
            for view in views {
                let found = view.admitted.mapValues { $0.intersection(ids) }
                try require(view.settings == views[0].settings, .disagreement, "\(views.map { $0.settings })")
                try require(found == admitted, .rights, "\(found) get in instead of \(admitted)")
                try require(view.isBystanderFree, .entry, "a device that only posts has an entry, or is not shown")
            }
        }
        try check(await premises.views { (try? check($0)) != nil })
    }
}
