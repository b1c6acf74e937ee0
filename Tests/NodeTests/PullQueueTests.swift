import Core
import Ports
import Telemetry
import Testing

@testable import Pipeline

@Suite struct PullQueueTests {
    @Test func slotsThatAskAgainDuringAHandOverArePulledOnce() {
        let all = Array(SlotSet().missing.slots.prefix(3 * PullCall.slotsMax))
        var (queue, pulled) = (PullQueue(), [Slot]())
        for slot in all { queue.add(slot) }
        for _ in 0..<4 {
            let asked = queue.next
            for slot in all.dropFirst(pulled.count) { queue.add(slot) }
            let reply = PullReply(gifts: asked.map { .init(slot: $0.slot, pieces: [], isWhole: true, passedOn: nil) })
            pulled += queue.take(reply).map(\.0)
        }
        #expect(pulled == all && queue.next.isEmpty)
    }

    @Test func aSlotKeepsItsPiecesAndLetsOthersGoFirst() {
        var queue = PullQueue()
        func give(_ device: String, isWhole: Bool) -> [Int?] {
            let piece = SlotState(tombstones: [DeviceID(unchecked: device): .epoch])
            let reply = PullReply(gifts: [.init(slot: Slot(1), pieces: [piece], isWhole: isWhole, passedOn: nil)])
            return queue.take(reply).map { $0.1.state?.tombstones.count }
        }
        for slot in [Slot(1), Slot(2)] { queue.add(slot) }
        #expect(give("a", isWhole: false) == [])
        queue.add(Slot(1))
        #expect(queue.next == [.init(Slot(2)), .init(Slot(1), from: 1)])
        #expect(give("b", isWhole: true) == [2])
        queue.add(Slot(1))
        #expect(queue.next == [.init(Slot(2)), .init(Slot(1))])
    }
}
