import Telemetry

/// Brings the filters of the broker's session in line with the wanted ones, on every connection.
package struct Subscriptions: Sendable {
    package enum Standing: Hashable, Sendable {
        case pending
        case granted
        case refused(String)
    }

    private enum Request: Hashable {
        case subscribe(String)
        case unsubscribe(String)
    }

    /// The words in a refusal by a broker that limits the number of filters.
    package static let quotaReason = ReasonCode.text(0x97)

    private(set) var wanted: [Subscription] = []
    /// The filters that the broker's session may hold.
    private(set) var held: Set<String> = []
    /// The filters that were requested on this connection, and those of them that the broker granted.
    private var requested: Set<String> = []
    private var granted: Set<String> = []
    private var open: [(id: UInt16, request: Request)] = []
    private var refusals: [String: (reason: String, retryAt: Moment)] = [:]
    private var closings: (request: Request, count: Int)?
    /// When to look for requests to send; nil if none is left.
    private var dueAt: Moment? = Moment(microseconds: .min)

    package func standing(of filter: String) -> Standing {
        if let refusal = refusals[filter] { return .refused(refusal.reason) }
        return granted.contains(filter) ? .granted : .pending
    }

    /// The wanted filters, refused ones first.
    package func listed(atMost count: Int) -> [String] {
        let others = wanted.lazy.map(\.text).filter { refusals[$0] == nil }
        return Array((refusals.keys.sorted() + others.prefix(count)).prefix(count))
    }

    /// A refused filter brings no messages, and does not count.
    func count(matching topic: String) -> Int {
        let levels = TopicFilter.levels(of: topic)
        return wanted.count { $0.filter.covers(levels) && refusals[$0.text] == nil }
    }

    /// Whether the broker's session has no filter left.
    package var isEmpty: Bool { held.isEmpty }
    var isSettled: Bool { open.isEmpty }

    mutating func want(_ subscriptions: [Subscription]) {
        wanted = subscriptions
        let texts = Set(subscriptions.map(\.text))
        refusals = refusals.filter { texts.contains($0.key) }
        wake()
    }

    mutating func inherit(_ filters: Set<String>) {
        held.formUnion(filters)
        wake()
    }

    private mutating func wake() { dueAt = Moment(microseconds: .min) }

    /// The next requests. Old filters go last, so that no message falls between an old filter and its replacement.
    mutating func requests(at now: Moment, withIdentifiers: Bool, _ ids: inout PacketIDs) -> [ClientPacket] {
        guard let due = dueAt, due <= now, open.isEmpty else { return [] }
        let missing = wanted.lazy.filter { [requested, refusals] one in
            refusals[one.text].map { $0.retryAt <= now } ?? !requested.contains(one.text)
        }
        var packets: [ClientPacket] = []
        for one in missing.prefix(MQTTLimits.requestsMax) {
            let id = ids.next()
            open.append((id, .subscribe(one.text)))
            requested.insert(one.text)
            held.insert(one.text)
            packets.append(.subscribe(id: id, one, identifier: withIdentifiers ? one.identifier : nil))
        }
        guard packets.isEmpty else { return packets }
        for filter in held.subtracting(wanted.map(\.text)).sorted().prefix(MQTTLimits.requestsMax) {
            let id = ids.next()
            open.append((id, .unsubscribe(filter)))
            requested.remove(filter)
            granted.remove(filter)
            packets.append(.unsubscribe(id: id, filter: filter))
        }
        if packets.isEmpty { dueAt = refusals.values.map(\.retryAt).min() }
        return packets
    }

    /// Takes a SUBACK, or an UNSUBACK with code 0.
    mutating func answer(_ id: UInt16, code: UInt8, at now: Moment) {
        guard let index = open.firstIndex(where: { $0.id == id }) else { return }
        let request = open.remove(at: index).request
        if closings?.request == request { closings = nil }
        switch request {
        case .subscribe(let filter) where code >= ReasonCode.failureMin:
            refuse(filter, "the broker refused it (\(ReasonCode.text(code)))", at: now)
        case .subscribe(let filter):
            refusals[filter] = nil
            granted.insert(filter)
        case .unsubscribe(let filter): held.remove(filter)
        }
    }

    private mutating func refuse(_ filter: String, _ reason: String, at now: Moment) {
        guard wanted.contains(where: { $0.text == filter }) else { return }
        refusals[filter] = (reason, now.advanced(byMicroseconds: MQTTLimits.refusalPause))
    }

    /// - Parameter isSuspect: whether the broker closed the connection, which may be its answer to the oldest request.
    /// - Returns: whether a request is now taken to be the cause.
    mutating func noteClosing(isSuspect: Bool, at now: Moment) -> Bool {
        defer {
            (requested, granted, open) = ([], [], [])
            wake()
        }
        guard isSuspect, let request = open.first?.request else { return false }
        let count = (closings?.request == request ? closings?.count ?? 0 : 0) + 1
        closings = (request, count)
        guard count >= MQTTLimits.closingsMax else { return false }
        switch request {
        case .subscribe(let filter): refuse(filter, "the broker closes the connection when it is requested", at: now)
        case .unsubscribe(let filter): held.remove(filter)
        }
        return true
    }
}

/// Hands out packet ids, which are never 0. So few are in use that none is still open when the numbers wrap.
struct PacketIDs: Sendable {
    private var last: UInt16 = 0

    mutating func next() -> UInt16 {
        last = last == .max ? 1 : last + 1
        return last
    }
}
