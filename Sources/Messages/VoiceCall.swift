import Formats
import Telemetry

/// A call through Twilio that reads a message out twice.
struct VoiceCall {
    /// Twilio takes 4,000 characters of TwiML, and escaping makes a text at most five times as long.
    static let speechBytesMax = 600
    /// Ringing, detection and speech take about three minutes at most, and the node asks about a call for five.
    private static let ringSecondsMax = 55
    private static let detectionSecondsMax = 10

    let message: AlertMessage

    /// Without `MachineDetection`, a phone that is off and forwards to its mailbox would look like one that was answered.
    func body(to: String, from: String) -> [UInt8] {
        ReceiverRequest.body(ofForm: [
            ("To", to), ("From", from), ("Twiml", twiml), ("Timeout", "\(Self.ringSecondsMax)"),
            ("MachineDetection", "Enable"), ("MachineDetectionTimeout", "\(Self.detectionSecondsMax)"),
        ])
    }

    private var twiml: String {
        let locale =
            switch message.say {
            case .english: "en-US"
            case .german: "de-DE"
            }
        let heading = message.kind == JointReminder.kind ? message.title : message.isNotice ? "" : message.heading
        let speech = ["Starling", heading, message.sentence].filter { !$0.isEmpty }.joined(separator: ". ")
        let text = speech.cut(toBytes: Self.speechBytesMax).unicodeScalars.map(Self.escaped).joined()
        return #"<Response><Say language="\#(locale)" loop="2">\#(text)</Say></Response>"#
    }

    private static func escaped(_ scalar: Unicode.Scalar) -> String {
        switch scalar {
        case "&": "&amp;"
        case "<": "&lt;"
        case ">": "&gt;"
        case "\0"..<" ", "\u{FFFE}", "\u{FFFF}": " "
        default: String(scalar)
        }
    }
}

extension ReceiverAddress.Form {
    /// Whether the receiver is spared this message. Nobody is rung up for an end or a bulletin.
    package func skips(_ message: AlertMessage) -> Bool {
        if case .call = self { message.end != nil || message.isBulletin } else { false }
    }
}
