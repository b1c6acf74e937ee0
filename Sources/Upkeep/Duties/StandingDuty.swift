package import Ports
package import Telemetry

/// One node's part in a `Duty` that keeps a connection open, such as to a broker.
///
/// A node tries with a probe, which leaves the connection where it is. Another node than the owner holds the duty on loan.
package struct StandingDuty: Hashable, Sendable {
    /// Raw values travel between nodes: never rename.
    package enum Order: String, Sendable { case probe, hold, release }
    package enum Reply: String, Sendable { case works, fails, declined }

    /// The driver must pass the outcome of each call to `take`, also if the call is to its own node.
    package struct Call: Hashable, Sendable {
        package let order: Order
        package let node: Owner
    }

    /// For how long a holder may fail before others try, and for how long a loan lasts. In microseconds.
    package static let patience: Int64 = 3_000_000
    package static let loanTime: Int64 = 8_000_000

    private let me: Owner
    private var owner: Owner?
    private var duty: Duty
    /// When the loan ends that this node has given or taken.
    private var loanEnd = Moment(microseconds: .min)
    private var failingSince: Moment?
    /// The node whose probe has worked. It gets the duty unless the holder's next probe works too.
    private var proven: Owner?
    private var open: Set<Call> = []

    package init(on me: Owner) { (self.me, duty) = (me, Duty(owner: me)) }

    /// A new owner knows of no loan, so a change of the owner ends it.
    /// - Parameter owner: Nil while this node is not ready.
    package mutating func follow(owner: Owner?) {
        guard owner != self.owner else { return }
        self = StandingDuty(on: me)
        self.owner = owner
    }

    package func isHeld(_ now: Moment) -> Bool { owner == me ? duty.holder == me : now < loanEnd }

    /// - Returns: Whether this node obeys. The driver then replies whether its probe, or else its connection, works.
    package mutating func obey(_ order: Order, of sender: Owner, _ now: Moment) -> Bool {
        guard sender == owner else { return false }
        if order != .probe { loanEnd = now.advanced(byMicroseconds: order == .hold ? Self.loanTime : 0) }
        return true
    }

    // MARK: The owner

    /// - Parameter isFailing: Whether this node's own connection fails.
    package mutating func tick(isFailing: Bool, peers: [Owner], _ now: Moment) -> [Call] {
        guard owner == me else { return [] }
        let former = duty.holder
        duty.follow(peers)
        if duty.holder != me, loanEnd <= now { duty.noteAbsence(of: duty.holder, now) }
        var calls = handOver(from: former, now)
        if duty.holder == me {
            note(isFailing: isFailing, now)
        } else {
            calls.append(Call(order: .hold, node: duty.holder))
        }
        if let failingSince, now.microseconds(since: failingSince) >= Self.patience {
            duty.noteFailure(of: duty.holder, now)
        }
        if proven != duty.turn { proven = nil }
        if duty.turn != duty.holder, !open.contains(where: { $0.order == .probe }) {
            calls.append(Call(order: .probe, node: proven == nil ? duty.turn : duty.holder))
        }
        return calls.filter { open.insert($0).inserted }
    }

    /// - Parameter reply: Nil if none has come in time.
    package mutating func take(_ reply: Reply?, to call: Call, _ now: Moment) -> [Call] {
        guard open.remove(call) != nil else { return [] }
        let holder = duty.holder
        switch call.order {
        case .hold where call.node == holder && reply == .declined: duty.noteAbsence(of: holder, now)
        case .hold where call.node == holder && reply != nil:
            loanEnd = now.advanced(byMicroseconds: Self.loanTime)
            note(isFailing: reply == .fails, now)
        case .probe where call.node == holder:
            guard let proven = proven.take() else { break }
            if reply == .works { duty.endSearch(now) } else { duty.noteSuccess(of: proven) }
        case .probe: if reply == .works { proven = call.node } else { duty.noteFailure(of: call.node, now) }
        case .hold, .release: break
        }
        return handOver(from: holder, now)
    }

    private mutating func note(isFailing: Bool, _ now: Moment) {
        failingSince = isFailing ? failingSince ?? now : nil
        if !isFailing { duty.noteSuccess(of: duty.holder) }
    }

    private mutating func handOver(from former: Owner, _ now: Moment) -> [Call] {
        guard former != duty.holder else { return [] }
        (failingSince, proven, loanEnd) = (nil, nil, now.advanced(byMicroseconds: Self.loanTime))
        return former == me ? [] : [Call(order: .release, node: former)]
    }
}
