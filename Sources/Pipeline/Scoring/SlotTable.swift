import Core
import Ports
import Telemetry

/// An owner's slots, by their numbers. It notices each change, so chores need not look into the slots that had none.
struct SlotTable {
    private struct Note {
        var calm = CalmSlot()
        var status: SlotStatus?

        mutating func forget() {
            calm.end()
            status = nil
        }
    }

    private(set) var all = (0..<UInt16(Slot.count)).map { SlotCore(slot: Slot($0)) }
    private var notes = [Note](repeating: Note(), count: Slot.count)
    private var namesDigest: UInt64 = 0

    var indices: Range<Int> { 0..<Slot.count }

    subscript(index: Int) -> SlotCore {
        @inline(__always) _read { yield all[index] }
        @inline(__always) _modify {
            notes[index].forget()
            yield &all[index]
        }
    }

    /// - Returns: The part of a call that is scored next.
    mutating func approach(part index: Int, of call: ScoreCall) -> ScoreCall.Part {
        StatePrefetch.advance(at: index, of: call, in: &all)
        return call.parts[index]
    }

    mutating func changeAll(_ change: (inout [SlotCore]) -> Void) {
        for index in indices { notes[index].forget() }
        change(&all)
    }

    mutating func status(of index: Int) -> SlotStatus {
        if let known = notes[index].status { return known }
        let status = SlotStatus(of: &all[index])
        notes[index].status = status
        return status
    }

    var statuses: [SlotStatus] { mutating get { indices.map { status(of: $0) } } }

    var isWarming: Bool { mutating get { indices.contains { status(of: $0).isWarming } } }
    var devicesCount: Int { mutating get { indices.reduce(0) { $0 + status(of: $1).devicesCount } } }

    /// The slots that have series.
    var filled: [Int] { mutating get { indices.filter { status(of: $0).seriesCount > 0 } } }

    /// Ticks those slots of a turn that have nothing to do.
    /// - Returns: The others.
    mutating func due(among turn: some Sequence<Int>, _ now: Moment, under names: NameCatalogue) -> [Int] {
        if exchange(&namesDigest, with: names.digest) != names.digest { changeAll { _ in } }
        return turn.filter { !notes[$0].calm.lasts(now) && !notes[$0].calm.passes(&all[$0], now, under: names) }
    }
}
