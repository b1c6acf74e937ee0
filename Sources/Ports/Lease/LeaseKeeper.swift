/// The backend that grants the lease to one node at a time.
package protocol LeaseKeeper: Sendable {
    /// Sends one request and waits at most `LeaseLimits.patience` for the answer.
    /// - Throws: if no answer arrives. The request may still have taken effect.
    func perform(_ request: LeaseRequest) async throws(LeaseKeeperError) -> LeaseAnswer
    /// Releases local resources such as a connection or file. The lease expires on its own.
    func close() async
}

/// Why the lease backend did not answer, and how to fix it. Never contains a password.
package struct LeaseKeeperError: Error, Hashable, Sendable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }
}
