package import Telemetry

/// Recordings of one device: its metrics, sent together.
package struct RecordedDevice: Hashable, Sendable {
    package let name: String
    /// One recording per metric, all with the same timestamps.
    package let recordings: [Recording]

    /// Groups recordings into devices. A device's recordings share a folder, a numeric suffix (`-2`) and timestamps,
    /// and have distinct units. Equal units indicate two machines of the same kind.
    package static func devices(of recordings: [Recording]) -> [RecordedDevice] {
        var devices: [RecordedDevice] = []
        for recording in recordings {
            let name = deviceName(of: recording.name)
            let same = devices.firstIndex { device in
                deviceName(of: device.recordings[0].name) == name && device.times == recording.times
                    && (device.recordings + [recording]).allSatisfy { !$0.unit.isEmpty }
                    && !device.recordings.contains { $0.unit == recording.unit }
            }
            if let same {
                devices[same] = RecordedDevice(name: name, recordings: devices[same].recordings + [recording])
            } else {
                devices.append(RecordedDevice(name: recording.name, recordings: [recording]))
            }
        }
        return devices
    }

    /// Maps `greenhouse/air-1` to `greenhouse/1`, and `office/co2` to `office`.
    private static func deviceName(of name: String) -> String {
        let folder = name.lastIndex(of: "/").map { String(name[..<$0]) } ?? ""
        guard let dash = name.lastIndex(of: "-") else { return folder }
        let number = name[dash...].dropFirst()
        return !number.isEmpty && number.allSatisfy { $0.isASCII && $0.isNumber } ? "\(folder)/\(number)" : folder
    }

    package var times: [Instant] { recordings[0].times }

    package var quiet: QuietTime {
        QuietTime(recordings[0].quiet.span, but: recordings.flatMap(\.quiet.events), gaps: recordings[0].quiet.gaps)
    }

    /// The metrics, named after their files.
    package var metrics: [Metric] {
        recordings.map { recording in
            Metric(unchecked: String(recording.name.split(separator: "/").last ?? "value"))
        }
    }

    /// The values of all metrics at one row.
    package func message(_ row: Int) -> [Double] { recordings.map { $0.values[row] } }

    /// Creates a simulated node that starts at the device's first reading.
    package func node(_ settings: ReplaySettings) -> NodeReplay {
        NodeReplay(device: DeviceID(unchecked: name), metrics: metrics, from: times[0], settings: settings)
    }
}
