import Formats
import Telemetry

/// Recognises the cached states that Zigbee2MQTT publishes again, by the time at which it last heard their device.
struct LastSeen: Sendable {
    /// The memory starts afresh after this many devices.
    private static let devicesMax = 200_000
    /// A state that is older when it arrives may be cached, in microseconds.
    private static let freshFor: Int64 = 300_000_000

    /// The time in each device's last message, and a hash of its values.
    private var known: [DeviceID: (time: Instant, values: Int)] = [:]

    mutating func judge(_ meaning: inout Meaning, _ lastSeen: JSONTree?, receivedAt: Instant) {
        guard let time = PayloadTime(lastSeen, receivedAt: receivedAt).instant,
            let first = meaning.samples.first?.series
        else { return }
        if known.count >= Self.devicesMax { known = [:] }
        let values = meaning.samples.map(\.value).hashValue
        let before = known.updateValue((time, values), forKey: first.device)
        let isOld = receivedAt.microseconds(since: time) > Self.freshFor
        // Several messages of one second have the same time.
        if let before, before.time == time, isOld || before.values == values {
            let count = exchange(&meaning.values.samples, with: []).count
            meaning.values.unstored.add(
                Rejection(.dropped, count, of: first.device, field: first.metric.text, reason: PayloadValues.oldState))
        } else if before == nil, isOld {
            meaning.possibleRepeats = exchange(&meaning.values.samples, with: [])
            for index in meaning.possibleRepeats.indices { meaning.possibleRepeats[index].time = time }
        }
    }
}
