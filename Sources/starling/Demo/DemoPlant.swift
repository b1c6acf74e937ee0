import Foundation
import Ports
import Telemetry

/// The dairy of `starling demo`: its devices, what they usually measure, and what can go wrong with them.
enum DemoPlant {
    struct Sensor {
        /// The prefix keeps the demo's values out of the models and limits of real metrics.
        var type: String { "demo_" + name.lowercased().replacing(" ", with: "_") }
        let name: String
        let unit: String
        let mean: Double
        /// How far the value swings in a day, and from reading to reading.
        let swing: Double
        let noise: Double
        var limit: Double?

        func value(at time: Instant, _ random: inout SeededGenerator) -> Double {
            let day = Double(time.microseconds % 86_400_000_000) / 86_400_000_000
            return mean - swing * cos(2 * .pi * (day - 0.125)) + noise * (random.drawUnit() + random.drawUnit() - 1)
        }
    }

    struct Fault {
        let words: String
        /// How far the first sensor moves; nil if the device falls silent.
        let shift: Double?
    }

    struct Device {
        var id: String { DeviceID.demoPrefix + name.lowercased().replacing(" ", with: "-") }
        let name: String
        let place: String
        let sensors: [Sensor]
        var fault: Fault?
    }

    static let history = Duration.seconds(21 * 86_400)
    static let historyStep = Duration.seconds(300)
    static let step = Duration.seconds(2)
    /// When the first device's fault begins by itself, and how long a fault takes to grow or to pass.
    static let firstFaultAfter = Duration.seconds(15)
    static let faultGrowth = Duration.seconds(20)

    private static let milk = Sensor(name: "Milk temperature", unit: "°C", mean: 3.8, swing: 0.2, noise: 0.15, limit: 6)

    static let devices = [
        Device(
            name: "Milk tank 3", place: "Milk room", sensors: [milk],
            fault: Fault(words: "The cooling fails", shift: 5.5)),
        Device(name: "Milk tank 1", place: "Milk room", sensors: [milk]),
        Device(name: "Milk tank 2", place: "Milk room", sensors: [milk]),
        Device(
            name: "Freezer", place: "Store",
            sensors: [Sensor(name: "Air temperature", unit: "°C", mean: -20, swing: 0.4, noise: 0.3, limit: -15)],
            fault: Fault(words: "The door stays open", shift: 11)),
        Device(
            name: "Cheese cellar", place: "Store",
            sensors: [
                Sensor(name: "Air temperature", unit: "°C", mean: 12, swing: 0.3, noise: 0.15),
                Sensor(name: "Humidity", unit: "%", mean: 88, swing: 1.5, noise: 1),
            ]),
        Device(
            name: "Vacuum pump", place: "Parlour",
            sensors: [Sensor(name: "Vacuum", unit: "kPa", mean: 42, swing: 0.3, noise: 0.4)],
            fault: Fault(words: "A hose leaks", shift: -13)),
        Device(
            name: "Boiler", place: "Parlour",
            sensors: [Sensor(name: "Water temperature", unit: "°C", mean: 78, swing: 1.5, noise: 0.6)]),
        Device(
            name: "Calf barn", place: "Barn",
            sensors: [
                Sensor(name: "Air temperature", unit: "°C", mean: 14, swing: 3, noise: 0.3),
                Sensor(name: "Humidity", unit: "%", mean: 70, swing: -6, noise: 1.5),
            ], fault: Fault(words: "The sensor loses power", shift: nil)),
    ]

    /// One message of `POST /data`.
    /// - Parameter severity: How far the device's fault has grown, from 0 to 1.
    /// - Returns: nil while the device is silent.
    static func message(of device: Device, at time: Instant, severity: Double = 0, _ random: inout SeededGenerator)
        -> String?
    {
        guard severity == 0 || device.fault?.shift != nil else { return nil }
        let metrics = device.sensors.enumerated().map { index, sensor in
            let value = sensor.value(at: time, &random) + (index == 0 ? severity * (device.fault?.shift ?? 0) : 0)
            return #"{"type":"\#(sensor.type)","value":\#((value * 100).rounded() / 100)}"#
        }
        return #"{"device_id":"\#(device.id)","timestamp":"\#(time)","metrics":[\#(metrics.joined(separator: ","))]}"#
    }
}
