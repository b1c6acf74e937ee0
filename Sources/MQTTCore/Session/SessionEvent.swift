/// What happens to an `MQTTSession`. Events of a connection carry its number, so that late ones are ignored.
package enum SessionEvent: Hashable, Sendable {
    /// Sent several times a second, with whether this node should hold the session.
    case tick(isReader: Bool)
    case opened(link: Int)
    case received(link: Int, [UInt8])
    /// The connection failed or ended. `trouble` is nil if the broker just closed it.
    case closed(link: Int, trouble: String?)
    /// The answer to `SessionEffect.ingest` or `retry`.
    case ingested(IngestOutcome)
    /// Replaces the filters that the session should have.
    case want([Subscription])
    /// Filters that an earlier reader may have left in the broker's session.
    case inherit(Set<String>)
    /// Queues retained messages. A newer message replaces a queued one of the same topic.
    case publish([Publication])
    /// Sends a message with QoS 0 that the broker does not retain. Without a connection it is dropped.
    case command(Publication)
}

package enum IngestOutcome: Hashable, Sendable {
    /// The readings are synced to the log. Messages without any count as done too.
    case done
    /// The node has no room now.
    case later(seconds: Int, reason: String)
    /// The node cannot accept readings any more.
    case unable(reason: String)
}

/// What the driver does for an `MQTTSession`, in order.
package enum SessionEffect: Hashable, Sendable {
    case connect(link: Int)
    case send(link: Int, [ClientPacket], MQTTVersion)
    /// Deliver the next bytes, once.
    case read(link: Int)
    case close(link: Int)
    /// Turn the messages into readings and append them to the log. One batch is in progress at a time.
    case ingest([MQTTMessage])
    /// For each topic, how many more messages count as copies although the broker has not marked them. The number is
    /// negative if earlier ones have turned out to be none.
    case presume(copies: [String: Int])
    /// Offer the batch that was answered with `later` again.
    case retry
    /// The broker accepted the connection. Queued publications of earlier connections are gone.
    case began(MQTTVersion, hasSession: Bool)
    /// Store the filters that the broker's session may hold.
    case remember(Set<String>)
}
