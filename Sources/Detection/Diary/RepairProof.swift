/// Tells a repair from a shut valve where nothing flows at night. Only a repaired pipe is quiet again after it was used.
///
/// Raw values are stored.
enum RepairProof: UInt8 {
    case leaking, quiet, used, complete

    /// - Parameters:
    ///   - isQuiet: Whether an hour's flow was too low for the leak.
    ///   - hasFlow: Whether there was any.
    mutating func take(isQuiet: Bool, hasFlow: Bool) {
        switch self {
        case .leaking where isQuiet: self = .quiet
        case .quiet where hasFlow: self = .used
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
