import Core
import Ports
import Telemetry
import Testing

struct SlotTurnsTests {
    @Test(arguments: [100_000, 250_000, 1_000_000] as [Int64])
    func everySlotIsVisitedTwiceASecondOrWithEachTick(period: Int64) {
        var (rota, visited) = (SlotRota(), [Int64](repeating: 0, count: Slot.count))
        for now in stride(from: 0, through: 3_000_000, by: Int(period)).map(Int64.init) {
            for slot in rota.turn(Moment(microseconds: now), isUrgent: false) { visited[slot] = now }
            #expect(visited.min() ?? 0 >= now - 500_000)
        }
    }

    @Test func aTickVisitsAFifthUnlessACallerWaits() {
        var rota = SlotRota()
        let counts = [(0, false), (100_000, false), (200_000, true)].map {
            Set(rota.turn(Moment(microseconds: $0), isUrgent: $1)).count
        }
        #expect(counts == [Slot.count, Slot.count / 5 + 1, Slot.count])
    }

    @Test func slotsTakeTurnsToKeepTheTrailsWithinTheirBudget() {
        var (budget, trails, saves) = (TrailBudget(), [Int](repeating: 0, count: Slot.count), [Int: Int]())
        for _ in 0..<100 {
            let due = budget.takeDue(totalMax: 10 * Slot.count)
            for slot in trails.indices {
                trails[slot] = due.contains(slot) ? 0 : trails[slot] + 1
                budget.note(trails[slot], in: slot)
            }
            for slot in due { saves[slot, default: 0] += 1 }
            #expect(trails.reduce(0, +) <= 11 * Slot.count)
        }
        #expect(saves.count == Slot.count && saves.values.allSatisfy { (4...6).contains($0) })
    }
}
