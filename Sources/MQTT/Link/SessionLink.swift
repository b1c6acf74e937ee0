import MQTTCore

/// The present connection of a session. It performs the effects that concern the socket.
struct SessionLink {
    private var link: BrokerLink?

    /// Ignores the effects that are the session's driver's.
    mutating func perform(
        _ effect: SessionEffect, at address: BrokerAddress, report: @escaping @Sendable (SessionEvent) -> Void
    ) {
        switch effect {
        case .connect(let number):
            link = BrokerLink(number, to: address, report: report)
            link?.open()
        case .send(_, let packets, let version): link?.send(packets.flatMap { $0.bytes(version) })
        case .read: link?.readMore()
        case .close(let number): if link?.number == number { link.take()?.close() }
        case .ingest, .presume, .retry, .began, .remember: break
        }
    }

    func close() { link?.close() }
}
