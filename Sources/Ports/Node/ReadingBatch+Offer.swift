package import Telemetry

extension ReadingBatch {
    /// The most readings that a node takes in one offer. No body of `POST /data` can hold more.
    package static let offeredMax = 400_000
}
