/// Remembers the results of a pure function. Most series of a large plant share their watches with many others.
package struct Memo<Input: Hashable & Sendable, Output: Sendable>: Sendable {
    private static var countMax: Int { 100_000 }

    private var known: [Input: Output] = [:]

    package init() {}

    /// For a function that needs the memo's owner, and so cannot run while the memo changes.
    package subscript(input: Input) -> Output? { known[input] }

    package mutating func keep(_ output: Output, for input: Input) -> Output {
        if known.count < Self.countMax { known[input] = output }
        return output
    }

    mutating func callAsFunction(_ input: Input, _ compute: () -> Output) -> Output {
        known[input] ?? keep(compute(), for: input)
    }
}
