/// Runs `body` and prints how long it took. A test may show a time but asserts none, because the machine may be busy.
func timed<Value>(_ what: String, _ body: () throws -> Value) rethrows -> Value {
    let start = ContinuousClock.now
    defer { print("\(what): \(Int((ContinuousClock.now - start) / .milliseconds(1))) ms") }
    return try body()
}
