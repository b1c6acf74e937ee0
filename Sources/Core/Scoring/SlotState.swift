package import Telemetry

/// The complete state of a slot, as transferred to its next owner.
package struct SlotState: Hashable, Sendable {
    package internal(set) var series: [Series: SeriesState]
    /// The latest verdicts sent to each origin, in log order, so that a retry gets the same ones.
    package internal(set) var replies: [LogID: [CachedVerdict]]
    package internal(set) var tombstones: [DeviceID: Instant]
    /// Whether the slot opened without the store's rows and still needs them.
    package internal(set) var awaitsRows: Bool

    package init(
        series: [Series: SeriesState] = [:], replies: [LogID: [CachedVerdict]] = [:],
        tombstones: [DeviceID: Instant] = [:], awaitsRows: Bool = false
    ) {
        self.series = series
        self.replies = replies
        self.tombstones = tombstones
        self.awaitsRows = awaitsRows
    }

    // MARK: Pieces

    /// Maximum encoded size of a piece; a message between nodes holds a few. A typical slot has a hundred series (150
    /// KiB). An unusually full slot takes as many pieces as it needs.
    package static let pieceBytesMax = 1 << 20

    /// Splits the state deterministically into one or more pieces that each encode to at most `bytesMax`. A single
    /// series or reply is never split.
    package func pieces(bytesMax: Int = pieceBytesMax) -> [SlotState] {
        var cutter = Cutter(bytesMax: bytesMax, piece: SlotState(awaitsRows: awaitsRows))
        for (device, time) in tombstones.sorted(by: { $0.key < $1.key }) {
            cutter.add(Self.bytes(of: device)) { $0.tombstones[device] = time }
        }
        for (name, state) in series.sorted(by: { $0.key < $1.key }) {
            cutter.add(Self.bytes(of: name, judgedBy: state.verdict) + Self.bytes(of: state)) {
                $0.series[name] = state
            }
        }
        for (origin, given) in replies.sorted(by: { $0.key < $1.key }) {
            for one in given {
                cutter.add(Self.originBytes + Self.bytes(of: one.reading.series, judgedBy: one.verdict)) {
                    $0.replies[origin, default: []].append(one)
                }
            }
        }
        return cutter.pieces + [cutter.piece]
    }

    /// Reassembles a state from its pieces, in order.
    package init(joining pieces: some Sequence<SlotState>) {
        self.init()
        for piece in pieces {
            series.merge(piece.series) { first, _ in first }
            tombstones.merge(piece.tombstones) { max($0, $1) }
            replies.merge(piece.replies) { $0 + $1 }
            awaitsRows = awaitsRows || piece.awaitsRows
        }
    }

    private struct Cutter {
        let bytesMax: Int
        var piece: SlotState
        var pieces: [SlotState] = []
        var bytesCount = SlotState.headerBytesMax

        mutating func add(_ bytes: Int, _ change: (inout SlotState) -> Void) {
            if bytesCount + bytes > bytesMax, bytesCount > SlotState.headerBytesMax {
                pieces.append(piece)
                piece = SlotState(awaitsRows: piece.awaitsRows)
                bytesCount = SlotState.headerBytesMax
            }
            change(&piece)
            bytesCount += bytes
        }
    }
}
