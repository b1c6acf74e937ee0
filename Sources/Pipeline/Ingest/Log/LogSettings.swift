extension IngestLog {
    /// The log's size limit and segment size.
    package struct Settings: Hashable, Sendable {
        package static let limitBytesDefault: UInt64 = 1 << 30
        package static let segmentBytesDefault: UInt64 = 64 << 20
        /// The smallest limit. Below it, segments would be smaller than records.
        package static let limitBytesMin: UInt64 = 64 << 10
        /// Minimum number of segments in a full log. Trimming deletes whole segments, so it lags by at most an eighth.
        package static let segmentsCountMin: UInt64 = 8
        /// The preallocation step: small enough that a small log does not start at its limit, large enough to be rare.
        /// A sync into preallocated space costs a third of one that grows the file.
        package static let extentBytesMax: UInt64 = 4 << 20
        /// The unit of every allocation.
        static let pageBytes: UInt64 = 4 << 10

        /// Bytes on disk beyond which readings are refused.
        package let limitBytes: UInt64
        /// Maximum segment size, unless a single record is larger.
        package let segmentBytes: UInt64
        /// The file in which an embedded store keeps room for a full disk. The log must not take that room.
        package let reserveFile: String?

        package init(
            limitBytes: UInt64 = limitBytesDefault, segmentBytes: UInt64 = segmentBytesDefault,
            reserveFile: String? = nil
        ) {
            self.reserveFile = reserveFile
            self.limitBytes = max(limitBytes, Self.limitBytesMin)
            let largest = self.limitBytes / Self.segmentsCountMin
            self.segmentBytes = max(Self.pageBytes, min(segmentBytes, largest))
        }

        /// How far verdicts may exceed the limit, since a full log must still accept its readings' verdicts.
        package var verdictsOvershootBytes: UInt64 { limitBytes / 4 }

        var extentBytes: UInt64 { min(Self.extentBytesMax, segmentBytes) }
    }
}
