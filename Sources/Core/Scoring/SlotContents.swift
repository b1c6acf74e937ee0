/// Keeps a `SlotCore.State` so that an open slot can be read and changed in place. Swift copies the payload of an enum
/// for each look at it.
struct SlotContents: Hashable, Sendable {
    /// Nil unless the slot is open. Taking it out leaves the slot cold.
    var open: SlotCore.Open?
    private var closed = Closed.cold

    private enum Closed: Hashable, Sendable {
        case cold
        indirect case warming(SlotCore.Warming)
        indirect case sealed(SlotCore.Sealed)
    }

    var state: SlotCore.State {
        get {
            switch closed {
            case .cold: open.map { .open($0) } ?? .cold
            case .warming(let warming): .warming(warming)
            case .sealed(let sealed): .sealed(sealed)
            }
        }
        @inline(__always) set {
            switch consume newValue {
            case .cold: (open, closed) = (nil, .cold)
            case .open(let new): (open, closed) = (new, .cold)
            case .warming(let warming): (open, closed) = (nil, .warming(warming))
            case .sealed(let sealed): (open, closed) = (nil, .sealed(sealed))
            }
        }
    }
}
