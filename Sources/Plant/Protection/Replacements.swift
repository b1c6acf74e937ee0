import Ports
import Telemetry

/// All that protection knows of replaced sensors.
struct Replacements: Equatable, Sendable {
    private let fittings: Fittings

    init(_ plant: PlantState) { fittings = plant.names.fittings }

    /// The series that should continue this one, even if the new sensor has no such metric; else this one.
    func heir(of series: Series) -> Series {
        fittings.heir(of: series, isPresumed: true)
    }

    func isTakenOut(_ device: DeviceID, lastHeard: Instant) -> Bool {
        fittings.isTakenOut(device, lastHeard: lastHeard)
    }

    /// The sensors that the device replaces, or is replaced by.
    func relatives(of device: DeviceID) -> [DeviceID] {
        fittings.ancestry(of: device) + fittings[device].flatMap { fittings.onward(from: $0).map(\.new) }
    }
}
