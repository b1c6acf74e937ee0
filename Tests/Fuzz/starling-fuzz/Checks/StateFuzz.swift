import Core
import Detection
import Ports
import Telemetry

/// Fuzzes the slot state that a previous owner hands over. Decoded state must round-trip, and the new owner must be able
/// to keep scoring: no state from a peer may cause a trap or an invalid score.
enum StateFuzz: FuzzCheck {
    static let me = Owner(name: "n1", incarnation: 1)
    static let giver = Owner(name: "n0", incarnation: 1)
    static let device = DeviceID(unchecked: "d")
    static let metrics = ["flow", "pressure", "vibration"].map { Metric(unchecked: $0) }

    /// One row from a simulated pump: pressure and flow are correlated, and vibration is independent.
    static func row(_ random: inout SeededGenerator) -> [Double] {
        let load = random.drawUnit()
        return [10 + load + 0.1 * random.drawUnit(), 5 + load + 0.1 * random.drawUnit(), 1 + 0.2 * random.drawUnit()]
    }

    /// A model for each metric but the last.
    static let models: ModelRegistry = {
        var models = ModelRegistry()
        for (place, metric) in metrics.enumerated().dropLast() {
            var trainer = DetectorTrainer()
            var random = SeededGenerator(seed: 1)
            for index in 0..<DetectorTrainer.readingsCount {
                trainer.append(
                    row(&random)[place], at: Instant(microseconds: Int64(index) * 1_000_000),
                    series: Series(device: device, metric: metric))
            }
            models.activate(.detector(trainer.train(name: metric.text, version: 1, seed: 1)), for: metric)
        }
        return models
    }()

    static func decoded(_ bytes: UnsafeRawBufferPointer) -> SlotState? {
        try? ByteReader.read(all: bytes) { reader throws(FormatError) in try SlotState(decoding: &reader) }
    }

    static func encoded(_ state: SlotState) -> [UInt8]? {
        var writer = ByteWriter()
        return (try? state.encode(into: &writer)).map { writer.bytes }
    }

    /// State that cannot be encoded (a name that only a different kind of peer would send) need not round-trip.
    static func checkAgain(_ state: SlotState) {
        guard let bytes = encoded(state) else { return }
        guard let again = bytes.withUnsafeBytes(decoded) else {
            preconditionFailure("wrote what cannot be read: \(state)")
        }
        precondition(encoded(again) == bytes, "read \(state), then \(again)")
        for piece in state.pieces(bytesMax: 2_048) {
            precondition(encoded(piece)?.withUnsafeBytes(decoded) != nil, "a piece cannot be read: \(piece)")
        }
    }

    /// Scores more readings of the state's series: one at the newest timestamp, a late one, then some at growing intervals.
    static func goOn(from state: SlotState) {
        guard let device = state.series.keys.min()?.device else { return }
        let slot = Slot(of: device)
        var core = SlotCore(slot: slot)
        var models = Self.models
        var now = Moment(microseconds: 0)
        func handle(_ event: SlotCore.Event) -> [SlotCore.Effect] { core.handle(event, now: now, models: &models) }
        _ = handle(.owned(from: giver))
        _ = handle(.pulled(SlotCore.SlotTransfer(state: state), from: giver))
        for (index, step) in [0, -1, 1, 1_000_000, 90_000_000, 86_400_000_000, Int64.max / 2].enumerated() {
            var call = ScoreCall(
                origin: LogID(high: 1, low: 2), writer: WriterID(1), number: CallNumber(UInt64(index + 1)))
            for name in state.series.keys.sorted().filter({ Slot(of: $0.device) == slot }).prefix(8) {
                let before = state.series[name]?.time ?? .epoch
                let series = call.add(series: [name])
                call.append(
                    slot: slot, series: series, time: before.advanced(byMicroseconds: step),
                    value: 20.5 + Double(index),
                    receivedAt: before.advanced(byMicroseconds: step), position: LogPosition(UInt64(100 + call.count)))
            }
            guard let part = call.parts.first else { return }
            for case .reply(_, _, let verdicts) in handle(.score(SlotCore.Ticket(UInt64(index + 1)), call, part)) {
                precondition(verdicts.count == part.readings.count, "\(verdicts.count) verdicts")
                precondition(verdicts.allSatisfy { (0...1).contains($0.score) }, "\(verdicts)")
            }
            now = now.advanced(byMicroseconds: 250_000)
            _ = handle(.tick)
        }
        for case .give(_, let gift) in handle(.pullRequested(SlotCore.PullTicket(1), by: me)) {
            if let state = gift.state { checkAgain(state) }
        }
    }

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let state = decoded(bytes) else { return }
        checkAgain(state)
        goOn(from: state)
    }
}
