import Core
import Detection
import Ports
import Telemetry

/// Slot state in transit between owners.
extension World {
    /// Encodes and decodes a slot transfer, with a chunk size small enough to produce several chunks.
    mutating func inBytes(_ gift: SlotCore.SlotTransfer) -> SlotCore.SlotTransfer {
        guard let state = gift.state else { return gift }
        var pieces: [SlotState] = []
        for piece in state.pieces(bytesMax: 400) {
            do throws(FormatError) {
                var writer = ByteWriter()
                try piece.encode(into: &writer)
                piece.encodeCallOrigins(into: &writer)
                pieces.append(
                    try ByteReader.read(all: writer.bytes) { reader throws(FormatError) in
                        var state = try SlotState(decoding: &reader)
                        try state.readCallOrigins(&reader)
                        return state
                    })
            } catch {
                problem("a slot's state does not come back from its bytes: \(error)")
            }
        }
        return .init(state: SlotState(joining: pieces), passedOn: gift.passedOn)
    }

    /// An injected bug: blends the states of two owners into one.
    func merged(_ state: SlotState, _ mine: SeriesStates) -> SlotState {
        var series = state.series
        for (name, one) in mine {
            guard let other = series[name], let time = one.time, let otherTime = other.time, time != otherTime else {
                continue
            }
            var detector = one.detector
            detector.learn(other.value, at: otherTime)
            series[name] = SeriesState(
                LatestRow(
                    series: name, time: Instant(microseconds: max(time, otherTime).microseconds + 1),
                    value: other.value, verdict: other.verdict, lastHeard: max(one.lastHeard, other.lastHeard),
                    usualInterval: other.rhythm.usualInterval, state: detector.encoded()))
        }
        return SlotState(
            series: series, replies: state.replies, tombstones: state.tombstones, awaitsRows: state.awaitsRows)
    }
}
