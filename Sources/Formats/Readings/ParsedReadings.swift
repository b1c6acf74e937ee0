package import Telemetry

/// The format of a `POST /data` body.
package enum BodyFormat: Hashable, Sendable {
    /// `application/json`: one message, or an array of them.
    case json
    /// `application/x-ndjson`: one message a line.
    case ndjson
}

/// Why one message, or one reading of a message, was refused.
package struct ItemError: Hashable, Sendable {
    /// The message's zero-based array index or line number. Skipped lines are counted.
    package let index: Int
    /// The invalid field: `device_id`, `timestamp`, `metrics`, `metrics[1]`, `metrics[1].value`, or the whole
    /// `message`.
    package let field: String
    package let reason: String

    package init(index: Int, field: String, reason: String) {
        self.index = index
        self.field = field
        self.reason = reason
    }
}

/// The place at which a rate limit began to refuse the messages of a body.
package struct RetryPoint: Hashable, Sendable {
    /// The first refused message, counted like `ItemError.index`.
    package let index: Int
    /// The rejected readings of earlier messages.
    package let rejectedBefore: Int
    package var afterSeconds: Int

    package init(index: Int, rejectedBefore: Int, afterSeconds: Int) {
        self.index = index
        self.rejectedBefore = rejectedBefore
        self.afterSeconds = afterSeconds
    }
}

/// The result of parsing a body: the valid readings and the errors of the rest.
package struct ParsedReadings: Hashable, Sendable {
    /// The accepted readings, in the order of the body.
    package let batch: ReadingBatch
    /// The number of rejected readings. An entirely invalid message counts as 1.
    package let rejected: Int
    /// The first `errorsCountMax` errors, in body order.
    package let errors: [ItemError]
    /// The rejections grouped by device, for the operator.
    package let rejections: [Rejection]
    package let retry: RetryPoint?
    /// The values that are left out without an error.
    package internal(set) var unstored = UnstoredList()
    /// The number of readings in `batch` that their series' role has kept out of the log. Known after the delivery.
    package var dropped = 0
    /// The devices that the sender could not reach.
    package internal(set) var offline: [DeviceID] = []
    /// The devices by `PayloadValues.origin`, where the messages have one.
    package internal(set) var origins: [String: [DeviceID]] = [:]

    package init(
        batch: ReadingBatch, rejected: Int, errors: [ItemError], rejections: [Rejection] = [], retry: RetryPoint? = nil
    ) {
        self.batch = batch
        self.rejected = rejected
        self.errors = errors
        self.rejections = rejections
        self.retry = retry
    }

    /// Keeps responses readable. `rejected` still has the total.
    package static let errorsCountMax = 100
}

/// Why nothing of a body was accepted.
package enum BodyError: Error, Hashable, Sendable {
    /// The body is empty or only white space (400).
    case empty
    /// Malformed JSON, with position and remedy (400). A malformed NDJSON line is an `ItemError` instead.
    case syntax(String)
    /// Well-formed, and every reading in it was refused (400).
    case nothingAcceptable(ParsedReadings)
    /// More than `ReadingParser.bodyByteCountMax` bytes (413).
    case tooLarge
}

extension BodyError: CustomStringConvertible {
    /// The `detail` text of the problem response.
    package var description: String {
        switch self {
        case .empty:
            "The body is empty. Send a message like {\"device_id\":\"device-01\",\"metrics\":"
                + "[{\"type\":\"temperature\",\"value\":21.5}]}, an array of messages, or one per line."
        case .syntax(let text):
            text
        case .nothingAcceptable(let parsed) where parsed.rejected == 0:
            "The array is empty: there is no message to accept. Send at least one."
        case .nothingAcceptable(let parsed):
            "Nothing in the body can be accepted (\(parsed.rejected) rejected): fix what `errors` lists,"
                + " then send it again."
        case .tooLarge:
            "The body has more than \(ReadingParser.bodyByteCountMax) bytes: send the messages in smaller parts."
        }
    }
}
