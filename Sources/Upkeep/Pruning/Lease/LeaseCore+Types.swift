package import Ports
package import Telemetry

extension LeaseCore {
    package enum Event: Hashable, Sendable {
        case started
        case tick
        /// The answer to the request with this number.
        case answered(UInt64, LeaseAnswer)
        /// The request failed, but may still have taken effect.
        case failed(UInt64)
        /// Yield to another node: the store rejected this term's token, or the work cannot be done here.
        case stepDown
        /// Release the lease and stop competing for it.
        case leave
    }

    package enum Effect: Hashable, Sendable {
        case ask(LeaseRequest)
        /// This node holds the lease: get a fencing token from the store, then start working.
        case elected(LeaseTerm)
        /// The term is over: stop the work before anything else.
        case ended(End)
        /// The keeper stopped or resumed answering this node. Emitted once per change.
        case keeperChanged(answers: Bool)
        /// After `leave`: the process may end.
        case left
    }

    package enum End: Hashable, Sendable {
        /// The lease could not be renewed in time.
        case ranOut
        /// The keeper reports another holder, or none.
        case taken
        case steppedDown
        case left
    }

    package enum Phase: Hashable, Sendable {
        /// → asking
        case idle
        /// → asking
        case seeking(askAt: Moment)
        /// → holding, seeking, releasing
        case asking(Call)
        /// → seeking, releasing
        case holding(LeaseTerm, Question)
        /// → seeking, left
        case releasing(LeaseOwner, Question, asked: Int, isLeaving: Bool)
        case left

        /// The request in flight, if any.
        package var call: Call? {
            switch self {
            case .asking(let call), .holding(_, .asked(let call)), .releasing(_, .asked(let call), _, _): call
            case .idle, .seeking, .holding, .releasing, .left: nil
            }
        }
    }

    /// The holder's next request: scheduled or in flight.
    package enum Question: Hashable, Sendable {
        case due(at: Moment)
        case asked(Call)
    }

    package struct Call: Hashable, Sendable {
        package let request: LeaseRequest
        package let sentAt: Moment
    }

    /// Counters since startup.
    package struct Counts: Hashable, Sendable {
        package internal(set) var elections: UInt64 = 0
        /// Answers to requests that had been abandoned.
        package internal(set) var lateAnswers: UInt64 = 0
        package internal(set) var missedAnswers: UInt64 = 0
    }
}
