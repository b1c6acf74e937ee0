/// A short connection that hears all topics, or only logs in. It leaves no session at the broker.
package struct ListeningSession: Sendable {
    package struct Step: Hashable, Sendable {
        package var packets: [ClientPacket] = []
        package var messages: [MQTTMessage] = []
    }

    /// Every broker speaks this version, in which a clean session ends with its connection.
    package static let version = MQTTVersion.v3

    private var login: MQTTLogin
    private let subscribes: Bool
    private var decoder = PacketDecoder(version)
    /// Whether the broker has accepted the login, and granted the subscription if there is one.
    package private(set) var isReady = false
    /// Why the listening has ended early, with the remedy.
    package private(set) var trouble: String?

    package init(login: MQTTLogin, subscribes: Bool = true) {
        self.subscribes = subscribes
        self.login = login
        self.login.keepsSession = false
    }

    /// Takes the events of the connection. Each `tick` asks the broker for a sign of life.
    package mutating func handle(_ event: SessionEvent) -> Step {
        var step = Step()
        switch event {
        case .opened: step.packets = [.connect(login)]
        case .tick where isReady: step.packets = [.pingreq]
        case .closed(_, let cause):
            trouble =
                trouble ?? cause
                ?? "the broker closed the connection: see its log, and check whether its port needs mqtts:// or mqtt://"
        case .received(_, let bytes):
            decoder.append(bytes)
            do {
                while trouble == nil, let packet = try decoder.next() { take(packet, &step) }
            } catch {
                trouble = "the broker's answer is not MQTT: check the port in its address"
            }
        default: break
        }
        return step
    }

    private mutating func take(_ packet: BrokerPacket, _ step: inout Step) {
        switch packet {
        case .connack(let answer) where answer.code != 0: trouble = ReasonCode.refusal(answer)
        case .connack where !subscribes: isReady = true
        case .connack: step.packets.append(.subscribe(id: 1, Subscription("#"), identifier: nil))
        case .suback(_, let code) where code >= ReasonCode.failureMin:
            trouble = "the broker refused the filter #: allow this user to subscribe to all topics while you listen"
        case .suback: isReady = true
        case .publish(let message):
            step.messages.append(message)
            if let id = message.id { step.packets.append(.puback(id: id)) }
        default: break
        }
    }
}
