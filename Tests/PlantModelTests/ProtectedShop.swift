import Alerting
import Plant
import Ports
import Telemetry

/// A freezer in the cellar with a limit and a phone for that place, and a `LossWatch` on a virtual clock.
struct ProtectedShop {
    static let (chest, air) = (DeviceID(unchecked: "chest"), Metric(unchecked: "air"))

    var plant = PlantState()
    var flags = Audience()
    var inventory = Inventory()
    var watch = LossWatch()
    var isStoreAway = false
    private(set) var pagesCount = 0
    private(set) var listsCount = 0
    private var tally: UInt64 = 0
    private var time = Instant.epoch

    init() {
        report("chest")
        write {
            $0.name(.place, "Cellar")
            $0.limit("cold", place: "Cellar")
            $0.phone("phone", "only place Cellar/North|Cellar")
        }
    }

    func hearing(_ plant: PlantState) -> any Hearing { RuleHearing(flags.following(plant).adding(receiversOf: plant)) }

    mutating func report(_ device: String, _ metric: String = "air") {
        inventory.add(DeviceID(unchecked: device), [Metric(unchecked: metric)], lastHeard: time)
        tally += 1
    }

    /// A change that no request has made.
    @discardableResult
    mutating func write(_ edit: (inout PlantDraft) throws -> Void) rethrows -> PlantDraft {
        var draft = PlantDraft(of: plant, by: nil, at: time)
        try edit(&draft)
        plant = draft.plant
        return draft
    }

    mutating func reviewLate() {
        let former = FormerSettings(in: plant, own: flags.asFlags)
        let losses = former.losses(in: inventory) { plant, old in
            RuleHearing((old.map { Audience($0) } ?? flags).following(plant).adding(receiversOf: plant))
        }
        write { former.settle(losses, in: &$0) }
    }

    /// - Returns: What the request is told.
    @discardableResult
    mutating func request(accepting: Bool = false, _ edit: (inout PlantDraft) throws -> Void) rethrows -> [String] {
        let draft = try write(edit)
        var search = DraftLosses(draft, hearing: hearing)
        let losses = search.find(in: inventory)
        write { $0.settle(losses, areAccepted: accepting) }
        return losses.flatMap(\.cuts).map {
            ([$0.what.rawValue, $0.receiver ?? $0.limit] + ($0.hours?.texts ?? [])).joined(separator: " ")
        }
    }

    @discardableResult
    mutating func wait(_ seconds: Int = 12, seen: [Trouble] = []) -> [Trouble] {
        for _ in 0..<seconds {
            time = time.advanced(byMicroseconds: 1_000_000)
            if watch.needsInventory(for: plant, tally: tally) {
                watch.take(inventory, listedAfter: plant, tally: tally)
                listsCount += 1
            }
            let hearing = hearing(plant)
            pagesCount += watch.look(at: Protection(plant, hearing: hearing), seen: Set(seen.map(\.key)), time: time)
            guard watch.hasUnsaved, !isStoreAway else { continue }
            var next = watch
            write { next = next.save(into: &$0, hearing: hearing) }
            watch = next
        }
        return watch.troubles
    }
}

extension PlantDraft {
    mutating func name(_ field: NameField, _ text: String, of device: String = "chest") {
        set(NameEntry(DeviceID(unchecked: device), field, text))
    }

    mutating func limit(_ id: String, place: String?, _ priority: AlarmPriority = .high) {
        set(AlarmLimit(id: id, metric: ProtectedShop.air, place: place, low: -30, high: -15, priority: priority))
    }

    mutating func phone(_ name: String, _ rule: String) {
        set([FactKey(SetupKind.receiver.rawValue, name): FactValue([("name", name), ("rule", rule)])])
    }
}
