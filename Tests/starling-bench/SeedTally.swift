import ArgumentParser

/// Counts the seeds of a simulation and prints its result.
struct SeedTally {
    private static let listedMax = 20

    private var done = 0
    private var failing: [UInt64] = []

    /// Counts a seed, which failed if it has a problem. The first few problems are printed.
    mutating func add(_ seed: UInt64, problem: String?) {
        done += 1
        guard let problem else { return }
        failing.append(seed)
        if failing.count <= Simulate.toldMax { print("seed \(seed): \(problem)") }
    }

    /// Prints one line of JSON, and throws if a seed failed.
    func finish(_ figures: KeyValuePairs<String, Int> = [:]) throws {
        let members = figures.map { #""\#($0.key)": \#($0.value), "# }.joined()
        let listed = Array(failing.prefix(Self.listedMax))
        print(#"{"seeds": \#(done), "failed": \#(failing.count), \#(members)"failing": \#(listed)}"#)
        if !failing.isEmpty { throw ExitCode.failure }
    }
}
