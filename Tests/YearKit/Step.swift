/// One line of a schedule. Its numbers choose among what exists when its turn comes, so any step can be left out.
struct Step: CustomStringConvertible {
    enum Kind: CaseIterable {
        case renamePlace, movePlace, moveFreezer, nameFreezer, announce, openShop, closeShop
        case enterReplacement, fit, cancelReplacement, fitSpare, deleteOldSensor, dropBriefly, boot
        case setLimit, removeLimit, setPhone, removePhone, fallback, mute, work
        case admit, assign, revoke, undo, keepFile, applyFile, editRecords
        case backUp, restore, lag, failOver, restart, emptyDisks, setClock, passMonth
        case setKind, setKindLimit, setException
        case setClause, switchCue, setHolidays, setRota
    }

    let kind: Kind
    let who: Int
    let how: Int
    let what: Int

    init(_ kind: Kind, _ who: Int = 0, _ how: Int = 0, _ what: Int = 0) {
        (self.kind, self.who, self.how, self.what) = (kind, who, how, what)
    }

    var description: String { "Step(.\(kind), \(who), \(how), \(what))" }

    private static let frequent: [Kind] = [
        .renamePlace, .moveFreezer, .announce, .enterReplacement, .enterReplacement, .setLimit, .setLimit, .setPhone,
        .setPhone, .undo, .undo, .keepFile, .keepFile, .fitSpare, .movePlace, .nameFreezer,
    ]
    private static let ofKinds: [Kind] = [.setKind, .setKind, .setKindLimit, .setException]
    private static let ofTimes: [Kind] = [.setClause, .setClause, .switchCue, .switchCue, .setHolidays, .setRota]
    /// The second of each pair follows the first within a few steps.
    private static let sequels: [Kind: Kind] = [
        .enterReplacement: .fit, .keepFile: .applyFile, .backUp: .restore, .lag: .failOver, .admit: .revoke,
    ]

    /// A limit for all freezers comes to rest, and each node dies. Then a shop has holidays and a rota, and the cooling runs again.
    static let restingThroughDeaths = [
        Step(.setClause, 0, 4, 6), Step(.setClause, 2, 2, 0), Step(.switchCue, 0, 1), Step(.restart, 0),
        Step(.restart, 1),
        Step(.restart, 2), Step(.setHolidays), Step(.setPhone, 2, 3), Step(.setRota, 0, 2, 1), Step(.switchCue),
    ]

    /// Each seed leaves out some kinds, so that the others meet more often.
    /// - Parameters:
    ///   - withKinds: False for the seeds that are pinned without them.
    ///   - withTimes: Likewise, for limits that rest and for rotas. The cue's node then dies more often.
    static func schedule(seed: UInt64, count: Int, withKinds: Bool = false, withTimes: Bool = false) -> [Step] {
        var state = seed
        // SplitMix64.
        func draw(_ bound: Int) -> Int {
            state &+= 0x9E37_79B9_7F4A_7C15
            var word = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
            word = (word ^ word >> 27) &* 0x94D0_49BB_1331_11EB
            return Int((word ^ word >> 31) % UInt64(bound))
        }
        let oneIn = 2 + draw(4)
        let usual = Kind.allCases.filter { !(ofKinds + ofTimes).contains($0) } + frequent
        let kinds =
            usual.filter { _ in draw(oneIn) == 0 } + [.setLimit] + (withKinds ? ofKinds : [])
            + (withTimes ? ofTimes + [.restart] : [])
        var due: [Int: Kind] = [:]
        return (0..<count).map { index in
            let kind = due[index] ?? kinds[draw(kinds.count)]
            if let sequel = sequels[kind] { due[index + 1 + draw(6)] = sequel }
            return Step(kind, draw(840), draw(840), draw(840))
        }
    }
}

/// The ways in which release 0.3 let a freezer thaw in silence, each with the shortest schedule that shows it.
enum KnownSilence: CaseIterable {
    case renamedPlace, earlyReplacement, otherMake, ruleWithOldID, keptFile, restoredBackup, forgottenPhone
    case ruleWithName, ruleWithType, failover, emptyDisk

    var steps: [Step] {
        let replacement = [Step(.enterReplacement, 2), Step(.fit)]
        return switch self {
        case .renamedPlace: [Step(.renamePlace, 0, 1)]
        case .earlyReplacement: [Step(.enterReplacement, 2)]
        case .otherMake: [Step(.enterReplacement, 2, 3, 1), Step(.fit)]
        case .ruleWithOldID: [Step(.setPhone, 1, 2, 2)] + replacement
        case .keptFile: [Step(.keepFile)] + replacement + [Step(.applyFile)]
        case .restoredBackup: [Step(.backUp)] + replacement + [Step(.restore)]
        case .forgottenPhone: [Step(.setLimit, 2, 4), Step(.openShop, 0, 1)]
        case .ruleWithName: [Step(.setPhone, 1, 1, 2)]
        case .ruleWithType: [Step(.setLimit, 3, 4), Step(.setPhone, 1, 3)]
        case .failover:
            [Step(.setPhone, 2, 3), Step(.openShop, 0, 1), Step(.lag), Step(.setLimit, 2, 4), Step(.failOver)]
        case .emptyDisk: [Step(.emptyDisks)]
        }
    }
}
