package import Telemetry

/// Size limits of one record. They are part of the format: writers split larger input and readers reject it.
package enum LogLimits {
    /// Maximum readings per record: few enough to limit the loss from damage, enough to amortize the frame header.
    package static let readingsCountMax = 4096
    /// Maximum distinct series in a batch, one per reading.
    package static let seriesCountMax = readingsCountMax
    /// Maximum verdicts per record. Several adjacent readings records may share one verdict record.
    package static let verdictsCountMax = 4 * readingsCountMax
    /// Distinct models in a verdict batch.
    package static let modelsCountMax = 1024
    package static let modelNameUTF8CountMax = 128
    /// Maximum reasons per record, enough for every reading of a full readings record.
    package static let reasonsCountMax = readingsCountMax
    /// Bytes of a record's payload. 4,096 readings of as many series with the longest names need 1,132 KiB; 16,384
    /// verdicts of 1,024 models with the longest names need 322 KiB; 4,096 with the longest reasons, too, 994 KiB.
    package static let payloadBytesMax = 1_152 << 10
    /// The largest valid position. Adding a count to it cannot overflow.
    package static let positionMax = LogPosition(1 << 62)
}
