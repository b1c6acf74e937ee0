package import Ports
package import Telemetry

/// One row of a result. Columns count from 0.
package protocol SQLRow {
    func isNull(_ column: Int32) -> Bool
    /// Also reads booleans, and narrower integers that are not negative.
    func int64(_ column: Int32) -> Int64
    func double(_ column: Int32) -> Double
    func text(_ column: Int32) -> String
    func time(_ column: Int32) -> Instant
    func bytes(_ column: Int32) -> [UInt8]
    func log(_ column: Int32) throws(StoreError) -> LogID
}

extension SQLRow {
    func bits(_ column: Int32) -> UInt64 { UInt64(bitPattern: int64(column)) }
    package func bool(_ column: Int32) -> Bool { int64(column) != 0 }
    package func int64IfAny(_ column: Int32) -> Int64? { isNull(column) ? nil : int64(column) }
    func doubleIfAny(_ column: Int32) -> Double? { isNull(column) ? nil : double(column) }
    package func textIfAny(_ column: Int32) -> String? { isNull(column) ? nil : text(column) }
    func timeIfAny(_ column: Int32) -> Instant? { isNull(column) ? nil : time(column) }

    /// The case with the column's raw value; nil if this program has no such case.
    func enumeration<Case: RawRepresentable<UInt8>>(_ column: Int32) -> Case? {
        UInt8(exactly: int64(column)).flatMap(Case.init(rawValue:))
    }

    /// Reads a score result. Values unknown to this version become `.unscored`.
    package func result(_ column: Int32) -> ScoreResult {
        ScoreResult(rawValue: UInt8(exactly: int64(column)) ?? .max) ?? .unscored
    }

    package func model(_ name: Int32, _ version: Int32) -> ModelID {
        isNull(name) ? .none : ModelID(name: text(name), version: UInt32(clamping: int64(version)))
    }

    package func series(_ device: Int32, _ metric: Int32) -> Series {
        Series(device: DeviceID(unchecked: text(device)), metric: Metric(unchecked: text(metric)))
    }
}
