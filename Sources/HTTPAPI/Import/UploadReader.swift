package import Formats
package import NIOCore

/// A file of past readings that somebody has sent to `POST /import`.
package struct Upload: Sendable {
    /// The options of `starling import` that take one value, and those that take several.
    package static let singleOptions = [
        "device", "type", "time-zone", "date-order", "decimal", "separator", "sheet", "device-column", "type-column",
    ]
    package static let repeatedOptions = ["missing", "time-column", "value-column", "tag-column", "ignore-column"]

    package let name: String
    package let bytes: ByteBuffer
    package let options: [(name: String, value: String)]
    package let skipsBadRows: Bool
    /// The time zone of the person who sends it, unless that is UTC. Times without a zone could then be in either.
    package let localZone: String?
    /// False if the file is only looked at.
    package let needsReadings: Bool
}

/// What was understood of an upload.
package struct UploadContent: Sendable {
    /// Nil if the file could not be read to its end.
    package var report: HistoryReport?
    /// The series by their numbers, with nil for those that are left out.
    package var entries: [SeriesCatalog.Entry?] = []
    package var warnings: [String] = []
    /// What keeps the file from being imported. It names the options that would settle it, as the command does.
    package var question: String?
    /// Gives the next readings, oldest first, and none at the end.
    package var next: @Sendable () async throws -> [HistoryReading] = { [] }
    /// Gives the same readings as parts, and nil at the end.
    package var nextPart: @Sendable () async throws -> ImportPart? = { nil }
    /// Whether the options say which metric gets the values.
    package var namesMetrics = false

    package init() {}
}

package typealias UploadReader = @Sendable (Upload) async -> UploadContent
