/// Remembers the results of a pure function. Most series of a large plant share their watches with many others.
struct Memo<Input: Hashable & Sendable, Output: Sendable>: Sendable {
    private static var countMax: Int { 100_000 }

    private var known: [Input: Output] = [:]

    mutating func callAsFunction(_ input: Input, _ compute: () -> Output) -> Output {
        if let output = known[input] { return output }
        let output = compute()
        if known.count < Self.countMax { known[input] = output }
        return output
    }
}
