package import Telemetry

/// An alert receiver. Omits the URL, which may contain a secret.
package struct AlertTarget: Hashable, Sendable {
    /// A fingerprint of the URL, identical on every node.
    package let id: String
    /// For logs: scheme, host and port.
    package let label: String
    /// The name by which rules select the receiver.
    package let name: String
    /// The kind of service, such as `ntfy`.
    package let form: String
    /// The pause between two messages that the receiver's service asks for, in microseconds.
    package let spacing: Int64
    /// Whether the receiver drops an alert that is not repeated.
    package let forgets: Bool
    /// Whether people read the messages. Otherwise a program does.
    package let isRead: Bool

    package init(
        id: String, label: String, name: String = "", form: String = "webhook", spacing: Int64 = 0,
        forgets: Bool = false, isRead: Bool = false
    ) {
        self.id = id
        self.label = label
        self.name = name
        self.spacing = spacing
        self.forgets = forgets
        self.form = form
        self.isRead = isRead
    }
}

/// The outcome of one webhook request.
package enum PostAnswer: Hashable, Sendable {
    /// `retryAfter` is the value of the `Retry-After` header, in microseconds. `words` are the receiver's own, without
    /// the secrets of its address.
    case answered(status: Int, retryAfter: Int64?, words: String = "")
    case unanswered(reason: String)
    /// The message was not sent, because the rest of the service's daily quota is kept for more urgent ones.
    case withheld(reason: String)
    /// The service has the message, and can tell later what became of it.
    case queued(receipt: String)
    /// The service took the message, and could not bring it to the person.
    case undelivered(reason: String)
}

/// Makes one delivery attempt and returns the outcome. Never throws or exceeds its own timeout.
package protocol AlertPoster: Sendable {
    var targets: [AlertTarget] { get }
    func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer
    /// Cancels requests in flight.
    func close() async
}
