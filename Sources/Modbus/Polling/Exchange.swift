import Telemetry

/// A read of neighbouring registers or bits. Starling has no other kind of request.
struct Request: Hashable, Sendable {
    let unit: Int
    let table: Register.Table
    let span: Range<Int>
}

/// What came of a `Request`. Each text says what happened, and what to do.
enum Answer: Hashable, Sendable {
    /// One word for each register or bit.
    case words([UInt16])
    /// The words of the first values. The others need a request of their own.
    case part([UInt16])
    /// The unit works, but does not give these addresses.
    case refused(String)
    /// The unit is silent or busy, its gateway cannot reach it, or its answer makes no sense.
    case failed(String)
    /// An answer could be that to another request until then.
    case postponed(String, until: Moment)
    case unconnected(LinkFault)

    var hasWords: Bool {
        switch self {
        case .words, .part: true
        default: false
        }
    }
}

struct LinkFault: Error, Hashable, Sendable {
    let reason: String
    /// Whether the node or the map is at fault. A machine that is switched off does not explain that.
    var isOwn = false
}

/// One pass over the values of a unit.
struct Round: Hashable, Sendable {
    /// The unit's index in its link.
    let unit: Int
    /// The time that the next values get: that of the first answer, unless the pass takes long.
    var time: Instant?
    /// By the index of the value.
    var words: [Int: [UInt16]] = [:]
    var times: [Int: Instant] = [:]
    /// The values whose words `CodeSieve` takes for "no value".
    var blanks: Set<Int> = []
    var refusals: [Int: String] = [:]
    /// Why the pass ended early, and how many values it has left out.
    var failure: String?
    var unreadCount = 0
    /// How many polls the link has left out before this one, because it was behind.
    var skippedCount = 0

    /// Drops the words, because they may be the answers to other requests.
    mutating func void() {
        unreadCount += exchange(&words, with: [:]).count
        failure =
            "more answers came than were asked for: check that no other program asks on this line, and the timeout"
    }
}
