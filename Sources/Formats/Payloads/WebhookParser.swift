package import Telemetry

/// Reads what network servers, weather stations and any other sender of JSON post, by the rules of their MQTT presets.
package struct WebhookParser: Sendable {
    /// Raw values are the last level of the route.
    package enum Kind: String, Sendable { case ttn, chirpstack, ecowitt, json }

    private static let deviceKeys = ["device_id", "deviceId", "device"]
    /// The leading digits of an Ecowitt station's `PASSKEY` that name it. The whole is its credential at Ecowitt.
    private static let passkeyShown = 8

    private let kind: Kind
    private let device: String?

    /// - Parameter device: The device of messages that name none.
    package init(_ kind: Kind, device: String?) {
        self.kind = kind
        self.device = device
    }

    /// The parameters are those of `ReadingParser.parse`. The batch may be empty.
    package func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: any ReadingGate = OpenGate(),
        stamp: () -> Instant
    ) throws(BodyError) -> ParsedReadings {
        guard body.count <= ReadingParser.bodyByteCountMax else { throw .tooLarge }
        let messages = try messages(in: body)
        return withoutActuallyEscaping(stamp) { stamp in
            var writer = SampleWriter(receivedAt: receivedAt, through: gate, stamp: stamp)
            for (index, message) in messages.enumerated() { write(message, index, receivedAt, to: &writer) }
            return writer.finish()
        }
    }

    private func messages(in body: UnsafeRawBufferPointer) throws(BodyError) -> [JSONTree] {
        guard !body.allSatisfy(ReadingParser.isWhiteSpace) else { throw .empty }
        guard kind != .ecowitt else { return [try Self.form(body)] }
        switch JSONTree.parsed(body) {
        case .success(let tree): return tree.elements
        case .failure(.tooManyValues): throw .tooLarge
        case .failure(.notJSON): throw .syntax("The body is not JSON. Nothing was accepted; fix it and send it again.")
        }
    }

    /// Reads `application/x-www-form-urlencoded`.
    private static func form(_ body: UnsafeRawBufferPointer) throws(BodyError) -> JSONTree {
        let pairs = String(decoding: body, as: UTF8.self).split(separator: "&", maxSplits: PayloadValues.samplesMax)
        var members: [JSONTree.Member] = []
        for pair in pairs {
            let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                .compactMap { PercentCoding.decode($0, plusIsSpace: true) }
            guard parts.count == 2 else {
                throw .syntax("The body is not a form such as PASSKEY=…&tempf=41.5: choose the protocol Ecowitt.")
            }
            members.append(JSONTree.Member(key: parts[0], value: .text(parts[1])))
        }
        return .object(members)
    }

    private func write(_ message: JSONTree, _ index: Int, _ receivedAt: Instant, to writer: inout SampleWriter) {
        let (name, payload) = split(message)
        guard let name, let device = DeviceID(name) else {
            let reason = name == nil ? "is missing: send it, or add ?device= to the address" : PayloadValues.badDevice
            return writer.reject(index, "device_id", reason: reason, readings: max(1, payload.valuesCount), of: nil)
        }
        let form: Sender.Form =
            switch kind {
            case .ttn: .ttn
            case .chirpstack: .chirpstack
            case .ecowitt: .ecowitt
            case .json: .plain
            }
        let sender = Sender(form, device: name)
        var values = PayloadValues(payload, from: sender, receivedAt: receivedAt)
        values.origin = sender.origin(of: payload)
        // Release 0.3 named such a device by the rounded number.
        if let former = message.members.first(where: { $0.digits == name })?.value.shown.flatMap({ DeviceID($0) }) {
            for (place, sample) in values.samples.enumerated() {
                values.samples[place].former = Series(device: former, metric: sample.series.metric)
            }
        }
        // A station's clock may be unset until it has reached its time server, and it reads no answer.
        if values.hasWrongTime, kind != .ecowitt, !values.samples.isEmpty {
            let reason = "must be RFC 3339 or an epoch, after 2000 and at most 5 minutes ahead: set the sender's clock"
            writer.reject(index, "timestamp", reason: reason, readings: values.samples.count, of: device)
            values.samples = []
        }
        writer.write(values, index: index)
    }

    /// The message's device, and the message without it.
    private func split(_ message: JSONTree) -> (device: String?, payload: JSONTree) {
        switch kind {
        case .ttn: return (message[path: ["end_device_ids", "device_id"]]?.text ?? device, message)
        case .chirpstack: return (message[path: ["deviceInfo", "devEui"]]?.text ?? device, message)
        case .ecowitt:
            return (device ?? message["PASSKEY"]?.text.map { "ecowitt-" + $0.prefix(Self.passkeyShown) }, message)
        case .json:
            guard let key = Self.deviceKeys.first(where: { message[$0]?.shown != nil }) else {
                return (device, message)
            }
            let digits = message.members.last { $0.key == key }?.digits
            return (digits ?? message[key]?.shown, .object(message.members.filter { $0.key != key }))
        }
    }
}
