package import Telemetry

extension DeviceID {
    /// The start of the ids that `starling demo` sends for. The dashboard knows it too (setup/guides.js).
    package static let demoPrefix = "starling-demo-"

    /// No receiver hears of a demo device.
    package var isOfDemo: Bool { text.utf8.starts(with: Self.demoPrefix.utf8) }
}
