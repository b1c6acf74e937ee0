/// Tells a repair from a shut valve. A repaired pipe shows its usual base load, or is quiet again after it was used.
///
/// Raw values are stored.
enum RepairProof: UInt8 {
    case leaking, quiet, used, complete

    /// A low flow is no use, because a total spreads its rise over a gap in which the valve may have been shut.
    /// - Parameters:
    ///   - isQuiet: Whether an hour's flow was too low for the leak.
    ///   - isUsual: Whether it was near the usual base load, and that is not 0.
    mutating func take(isQuiet: Bool, isUsual: Bool) {
        switch self {
        case _ where isQuiet && isUsual: self = .complete
        case .leaking where isQuiet: self = .quiet
        case .quiet where !isQuiet: self = .used
        case .used where isQuiet: self = .complete
        default: break
        }
    }

    /// A day without a quiet hour begins the proof anew. One with no other hours completes it: nothing is lost any more.
    mutating func closeDay(quietCount: Int, of count: Int) {
        guard count > 0 else { return }
        if quietCount == 0 { self = .leaking }
        if quietCount == count { self = .complete }
    }

    /// Its two bits, for a `StateCoder`.
    var flags: (Bool, Bool) {
        get { (rawValue & 1 != 0, rawValue & 2 != 0) }
        set { self = RepairProof(rawValue: (newValue.0 ? 1 : 0) + (newValue.1 ? 2 : 0)) ?? .leaking }
    }
}
