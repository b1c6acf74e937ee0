import Telemetry

/// One body's rejections by device, which singles out a faulty device among the many behind a gateway.
struct RejectionList {
    private(set) var rejections: [Rejection] = []
    private var places: [DeviceID?: Int] = [:]

    /// Rejections of further devices count only toward the total.
    private static let devicesMax = 1_000

    /// - Returns: false if the device is new and the list has room, or if a rejection replaces its warning. The
    ///   caller must then pass the reason to `begin`.
    mutating func add(_ readings: Int, of device: DeviceID?) -> Bool {
        guard let place = places[device] else { return rejections.count >= Self.devicesMax }
        if readings > 0, rejections[place].readings == 0 { return false }
        rejections[place].readings += readings
        return true
    }

    mutating func begin(_ rejection: Rejection) {
        if let place = places[rejection.device] {
            rejections[place] = rejection
            return
        }
        places[rejection.device] = rejections.count
        rejections.append(rejection)
    }
}
