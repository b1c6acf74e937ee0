import Telemetry

/// The learned size of a series' normal spikes, called its reach.
///
/// The reach starts as the largest residual of the first readings. Later residuals beyond it are anomalies. Each raises
/// it slightly, and more if they are frequent, so rare faults always alarm while recurring spikes are learned.
struct SpikeReach: Hashable, Sendable {
    /// Number of readings in the initial learning period.
    static let learningCount = 380.0
    /// Cap on residuals in the learning period, in deviations, so that one gross anomaly cannot mask the next.
    static let learnedMax = 16.0
    /// Factor by which a residual must exceed the reach to alarm.
    static let margin = 1.1
    /// Gain of the reach per anomaly within about the last `memory` readings.
    static let gain = 0.004
    static let gainMax = 0.5
    static let memory = 100.0

    var reach = 0.0
    /// Anomalies of about the last `memory` readings.
    var burden = 0.0
    var count = 0.0

    /// The raw score of a residual, where 1 is the alarm threshold.
    ///
    /// - Parameters:
    ///   - residual: The absolute residual in deviations.
    ///   - line: The threshold for a series without recurring spikes.
    func raw(_ residual: Double, line: Double) -> Double {
        residual / self.line(atLeast: line)
    }

    /// The alarm threshold of this series, in deviations.
    func line(atLeast line: Double) -> Double {
        max(line, Self.margin * reach)
    }

    mutating func learn(_ residual: Double, line: Double) {
        burden -= burden / Self.memory
        guard count >= Self.learningCount else {
            count = min(count + 1, Self.learningCount)
            reach = max(reach, min(residual, Self.learnedMax))
            return
        }
        guard raw(residual, line: line) > 1 else { return }
        burden += 1
        reach += min(Self.gainMax, Self.gain * burden) * (residual - reach)
    }
}

extension SpikeReach {
    static let encodedCount = 24

    func encoded() -> [UInt8] {
        var writer = ByteWriter(reserving: Self.encodedCount)
        for value in [reach, burden, count] { writer.write(value) }
        return writer.bytes
    }

    /// - Returns: nil unless the bytes are three numbers that this type can hold.
    init?(decoding bytes: some Collection<UInt8>) {
        var reader = StateReader(bytes)
        reach = reader.readDouble(0...EWMAResidual.deviationsMax * 2)
        burden = reader.readDouble(0...Self.memory + 1)
        count = reader.readDouble(0...Self.learningCount)
        guard reader.isSound, reader.isAtEnd else { return nil }
    }
}
