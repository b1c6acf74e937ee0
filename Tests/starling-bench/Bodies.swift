import Harness
import Platform
import Telemetry

/// Request bodies for `POST /data`, built before measuring. A batch has one reading from each of 1,000 devices. With a
/// larger fleet, successive batches cycle through the devices.
struct Bodies {
    static let devicesCount = 1_000
    static let readingsPerBatch = devicesCount
    static let metric = "temperature"
    /// The time between two readings of a device.
    private static let stepMicroseconds: Int64 = 1_000_000

    /// The first batch's timestamp. The last batch is a day old, because nodes reject future timestamps.
    let start: Instant
    let fleetCount: Int

    /// - Parameter fleet: the total number of devices, a multiple of the devices per batch.
    init(batches: Int, fleet: Int = Self.devicesCount) {
        fleetCount = fleet
        let now = Int64(SystemClock().instant.microseconds)
        let span = Int64(batches) * Self.stepMicroseconds + 86_400_000_000
        start = Instant(microseconds: (now - span) / 1_000_000 * 1_000_000)
    }

    static func device(_ index: Int) -> String {
        let digits = String(index)
        return "device-" + String(repeating: "0", count: max(0, 5 - digits.utf8.count)) + digits
    }

    func time(_ batch: Int) -> Instant {
        start.advanced(byMicroseconds: Int64(batch) * Self.stepMicroseconds)
    }

    /// The devices of a batch.
    func devices(_ batch: Int) -> Range<Int> {
        let first = batch * Self.readingsPerBatch % fleetCount
        return first..<first + Self.devicesCount
    }

    /// A sensor-like value: a per-device level plus noise.
    static func value(_ device: Int, _ batch: Int) -> Double {
        let noise = SeededGenerator.mixed(UInt64(device) << 32 | UInt64(batch)) % 200
        return Double(1_500 + device + Int(noise)) / 100
    }

    private func append(_ batch: Int, separator: String, to body: inout [UInt8]) {
        let middle = "\",\"timestamp\":\"\(time(batch))\",\"metrics\":[{\"type\":\"\(Self.metric)\",\"value\":"
        let devices = devices(batch)
        for device in devices {
            if device > devices.lowerBound { body.append(contentsOf: separator.utf8) }
            body.append(contentsOf: "{\"device_id\":\"".utf8)
            body.append(contentsOf: Self.device(device).utf8)
            body.append(contentsOf: middle.utf8)
            body.append(contentsOf: Self.value(device, batch).description.utf8)
            body.append(contentsOf: "}]}".utf8)
        }
    }

    func ndjson(_ batch: Int) -> [UInt8] {
        var body: [UInt8] = []
        append(batch, separator: "\n", to: &body)
        body.append(0x0A)
        return body
    }

    func array(_ batch: Int) -> [UInt8] {
        var body: [UInt8] = [UInt8(ascii: "[")]
        append(batch, separator: ",", to: &body)
        body.append(UInt8(ascii: "]"))
        return body
    }

    /// The batch as line protocol, with times in microseconds.
    func lines(_ batch: Int) -> [UInt8] {
        let stamp = time(batch).microseconds
        return devices(batch).flatMap {
            "\(Self.metric),device=\(Self.device($0)) value=\(Self.value($0, batch)) \(stamp)\n".utf8
        }
    }

    func request(_ batch: Int) -> [UInt8] {
        HTTPConnection.request(
            "POST", "/data", headers: [("Content-Type", "application/x-ndjson")], body: ndjson(batch))
    }

    func readings(_ batch: Int) -> ReadingBatch {
        ReadingBatch(
            receivedAt: time(batch),
            readings: devices(batch).map { device in
                Reading(
                    series: Series(
                        device: DeviceID(unchecked: Self.device(device)), metric: Metric(unchecked: Self.metric)),
                    time: time(batch), value: Self.value(device, batch))
            })
    }
}
