/// Polls until the condition holds. The suite's time limit is the only timeout.
func until(_ condition: () async throws -> Bool) async throws {
    while !(try await condition()) {
        try Task.checkCancellation()
        await Task.yield()
    }
}
