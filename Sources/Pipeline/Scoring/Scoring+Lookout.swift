package import Core
import Detection
import Distributed
import Platform
import Ports
import Telemetry

extension Scoring {
    /// Checks the limits of readings that wait behind history. They come again for their verdicts.
    package distributed func preview(_ call: ScoreCall) async throws {
        if let closed = call.parts.first(where: { slots[Int($0.slot.number)].series == nil }) {
            throw ScoringError.overloaded(closed.slot)
        }
        CueRounds.take(call, on: self)
        show(standing: lookout.take(call, names, models, now: clock.moment) { slot(of: $0) })
    }

    func slot(of device: DeviceID) -> SlotCore { slots[Int(Slot(of: device).number)] }
}
