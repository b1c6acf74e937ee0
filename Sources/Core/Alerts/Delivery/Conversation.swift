package import Ports
import Telemetry

/// The messages about one alert to one target, without their bodies. They are in the order in which the receiver got
/// or will get them.
package struct Conversation: Hashable, Sendable {
    package private(set) var messages: [AlertDelivery] = []

    package init(_ messages: some Sequence<AlertDelivery> = [AlertDelivery]()) {
        for message in messages { merge(message) }
    }

    /// The message that the receiver will have heard last. Abandoned ones do not count.
    var lastWord: AlertDelivery? { messages.last { $0.state != .givenUp } }
    var firstPending: AlertDelivery? { messages.first { $0.state == .pending } }

    /// A time that is later than those of all messages, even if the clock went back.
    func next(at time: Instant) -> Instant {
        messages.reduce(time) { max($0, Self.place(of: $1).1.advanced(byMicroseconds: 1)) }
    }

    /// The named event if it is unused, otherwise the next numbered one.
    func event(preferring named: AlertDelivery.Event) -> AlertDelivery.Event {
        guard messages.contains(where: { $0.key.event == named }) else { return named }
        let last = messages.filter { $0.key.event.number != nil }.max { $0.created < $1.created }
        return AlertDelivery.Event(after: last?.key.event, isEnd: named.isEnd)
    }

    /// Adds a message, or news of one. A finished message stays finished.
    /// - Parameter isStored: The store has the first outcome of a message that two senders delivered.
    mutating func merge(_ message: AlertDelivery, isStored: Bool = false) {
        var message = message
        message.body = []
        if let index = messages.firstIndex(where: { $0.key == message.key }) {
            let known = messages[index]
            guard known.state == .pending || (isStored && message.state == .delivered) else { return }
            messages.remove(at: index)
        }
        messages.insert(
            message, at: messages.lastIndex { Self.place(of: $0) <= Self.place(of: message) }.map { $0 + 1 } ?? 0)
        guard message.key.event.number != nil else { return }
        let old = message.created.advanced(byMicroseconds: -AlertRetention.supersededKept)
        messages.removeAll { $0.key.event.number != nil && $0.state != .pending && $0.created < old }
    }

    /// Older releases did not record when a message was finished.
    private static func place(of message: AlertDelivery) -> (Int, Instant, Int) {
        let isTimed = message.state != .pending && message.tried != nil
        return (
            message.state == .pending ? 1 : 0, isTimed ? message.next : message.created, message.key.event.isEnd ? 1 : 0
        )
    }
}
