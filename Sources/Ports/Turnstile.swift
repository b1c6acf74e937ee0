/// Lets tasks through one at a time, in the order of their arrival, also while they wait for a store.
package actor Turnstile {
    private var isTaken = false
    /// Each open request has at most one place here.
    private var waiting: ArraySlice<CheckedContinuation<Void, Never>> = []

    package init() {}

    package nonisolated func pass<Value, Failure>(_ body: () async throws(Failure) -> Value) async throws(Failure)
        -> Value
    {
        await enter()
        do {
            let value = try await body()
            await leave()
            return value
        } catch {
            await leave()
            throw error
        }
    }

    private func enter() async {
        if exchange(&isTaken, with: true) { await withCheckedContinuation { waiting.append($0) } }
    }

    private func leave() {
        if let next = waiting.popFirst() { next.resume() } else { (isTaken, waiting) = (false, []) }
    }
}
