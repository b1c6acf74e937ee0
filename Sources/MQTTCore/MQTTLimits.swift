/// The limits of an MQTT session. Times are in microseconds.
package enum MQTTLimits {
    package static let keepAliveSeconds: UInt16 = 20
    package static let sessionExpirySeconds: UInt32 = 86_400
    /// An MQTT 5 broker drops the will if a reader resumes the session within this time, as after a restart.
    package static let willDelaySeconds: UInt32 = 20
    /// Maximum number of unacknowledged messages that an MQTT 5 broker may send.
    package static let receiveMaximum: UInt16 = 1_000
    /// Maximum size of a payload. The decoder skips larger ones.
    package static let payloadBytesMax = 1 << 20
    /// Maximum size of a packet without its payload.
    static let headBytesMax = 256 << 10
    /// Maximum length of an MQTT string, in bytes.
    package static let stringBytesMax = 65_535

    /// The session stops reading while this much waits for the log.
    static let queuedMessagesMax = 4_000
    static let queuedBytesMax = 4 << 20
    /// Maximum number of acknowledged messages remembered for recognising a redelivery: all packet ids.
    static let rememberedMax = 65_535
    /// Maximum number of unacknowledged SUBSCRIBE and UNSUBSCRIBE packets.
    static let requestsMax = 16
    /// Maximum number of unacknowledged messages that Starling publishes.
    static let publishedMax = 16

    /// Time for the TCP and TLS handshakes and CONNACK.
    static let connectTimeout: Int64 = 15_000_000
    /// The answer to a ping also confirms that the broker has read all earlier acknowledgements.
    static let pingPeriod: Int64 = 5_000_000
    /// A broker that sends nothing for this long while the session reads counts as gone.
    static let silenceMax: Int64 = 30_000_000
    /// Time for the former reader to acknowledge its last messages before a new reader connects.
    static let takeOverPause: Int64 = 500_000
    /// Time that a leaving reader spends on its last messages, and then on waiting for the broker to close.
    static let leaveTimeout: Int64 = 500_000
    static let retryFirst: Int64 = 1_000_000
    static let retryMax: Int64 = 60_000_000
    /// A connection that ends within this time of its CONNACK counts as short.
    static let shortLife: Int64 = 10_000_000
    /// This many short connections in a row mean that another client uses the same id.
    static let shortLivesMax = 3
    static let rivalPause: ClosedRange<Int64> = 30_000_000...60_000_000
    /// MQTT 3.1.1 lets a broker refuse a request by closing the connection. This many closings in a row at the same
    /// request count as a refusal.
    static let closingsMax = 2
    /// Time after which a refused filter or a refused publication is tried again.
    static let refusalPause: Int64 = 600_000_000
}
