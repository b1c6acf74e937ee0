import Harness

extension BatchSender {
    /// Sends all requests, and fails unless each gets that status.
    func deliver(_ requests: [[UInt8]], expecting status: Int = 202) throws {
        let outcome = try run(Array(requests.indices)) { requests[$0] }
        let other = outcome.answers.values.first { $0.status != status }
        guard outcome.answers.count == requests.count, other == nil else {
            throw HarnessError(
                "\(outcome.answers.count) of \(requests.count) batches were answered; \(other?.text ?? "")")
        }
    }
}
