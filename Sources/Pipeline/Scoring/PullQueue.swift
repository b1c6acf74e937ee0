import Core
import Ports
import Telemetry

/// The slots that are to be pulled from one peer. A slot asks again every second, which is sooner than a large hand-over
/// ends, so each has only one place here until its state has come.
struct PullQueue {
    /// About so many series go into one call, so that a busy peer can answer within the deadline.
    private static let seriesPerCall = 1_000
    private static let slotsPerCall = (least: 8, first: 32)

    private var askedCount = Self.slotsPerCall.first
    private(set) var slots: [Slot] = []
    /// What has come of each of them.
    private var pieces: [Slot: [SlotState]] = [:]

    mutating func add(_ slot: Slot) {
        guard pieces[slot] == nil else { return }
        pieces[slot] = []
        slots.append(slot)
    }

    /// What the next call asks for.
    var next: [PullCall.Want] {
        slots.prefix(askedCount).map { PullCall.Want($0, from: pieces[$0]?.count ?? 0) }
    }

    /// A slot that still lacks pieces goes to the end.
    /// - Returns: The slots whose state is whole now.
    mutating func take(_ reply: PullReply) -> [(Slot, SlotCore.SlotTransfer)] {
        var whole: [(Slot, SlotCore.SlotTransfer)] = []
        for gift in reply.gifts {
            guard let index = slots.firstIndex(of: gift.slot) else { continue }
            let all = (pieces.removeValue(forKey: slots.remove(at: index)) ?? []) + gift.pieces
            if gift.isWhole {
                let state = all.count > 1 ? SlotState(joining: all) : all.first
                whole.append((gift.slot, SlotCore.SlotTransfer(state: state, passedOn: gift.passedOn)))
            } else {
                pieces[gift.slot] = all
                slots.append(gift.slot)
            }
        }
        let seriesCount = reply.gifts.flatMap(\.pieces).reduce(1) { $0 + $1.series.count }
        let fitting = reply.gifts.count * Self.seriesPerCall / seriesCount
        askedCount = min(max(Self.slotsPerCall.least, fitting), PullCall.slotsMax)
        return whole
    }
}
