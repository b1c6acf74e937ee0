import MQTTCore
import Ports

/// Says what to do about the filters that a broker has refused.
enum RefusalAdvice {
    /// Maximum number of refused filters that get a sentence of their own.
    private static let toldMax = 10

    static func troubles(of filters: [MQTTReaderStatus.Filter]) -> [String] {
        let refused = filters.compactMap { filter in filter.refusal.map { (text: filter.text, reason: $0) } }
        let granted = filters.filter(\.isGranted)
        guard let first = refused.first else { return [] }
        if !granted.isEmpty, granted.allSatisfy({ $0.text.hasPrefix("v3/") }) {
            return [
                "the broker grants only the topics of The Things Stack: set the topics to ttn, as in --mqtt-topics ttn"
            ]
        }
        guard !refused.contains(where: { $0.reason.contains(Subscriptions.quotaReason) }) else {
            return [
                """
                the broker's quota of filters is used up, so \(refused.count) such as \(first.text) are not read: list \
                only the presets of your devices, as in --mqtt-topics tasmota,zigbee2mqtt
                """
            ]
        }
        return refused.prefix(toldMax).map {
            "\($0.text) is not read, because \($0.reason): allow it in the broker's ACL, or change the topics"
        }
    }
}
