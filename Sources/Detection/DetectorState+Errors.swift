package import Telemetry

/// Keeps a sensor's errors apart from its measurements.
extension DetectorState {
    /// Counts a reading if it is the sensor's error. A doubtful code that lasts is judged like any value.
    /// - Returns: nil for a measurement.
    mutating func takeError(_ value: Double, at time: Instant, isInvalid: Bool) -> Detector.Assessment? {
        let isError = isInvalid || (!counter.isKnown && SensorErrors.isCode(value, picture))
        errors.take(isError ? EWMAResidual.bounded(value) : nil, after: time.seconds(since: lastTime))
        lastTime = time
        guard isError else { return nil }
        if errors.lasts, !isInvalid, ErrorCode.doubtful.contains(value) {
            errors.take(nil, after: 0)
            return nil
        }
        return errors.isFault ? .error(score: Detector.newsLine, reason: .sensorError(value: value)) : .error()
    }

    /// The newest reading that was no error.
    package var measurement: Double? { picture.readings > 0 || counter.isKnown ? lastMeasurement : nil }

    /// Whether value limits may pass over the series' errors. A series of a few readings cannot tell a code from a leap.
    package var knowsErrors: Bool { picture.readings > NewSeriesLeap.readingsMin }

    /// Whether the newest reading is an error that a person has accepted.
    package var isErrorAccepted: Bool { errors.isAccepted }

    /// Whether the newest reading is an error. A call that is not `mutating` would copy the state.
    @inline(never) package mutating func hasError() -> Bool { !errors.values.isEmpty }

    /// The last measurement, if the reading at this time is an error that has not lasted. Value limits take it instead.
    package func standIn(at time: Instant) -> Double? {
        let isPassing = !errors.values.isEmpty && (!errors.lasts || errors.isAccepted)
        return isPassing && time == lastTime && knowsErrors ? lastMeasurement : nil
    }

    /// The codes that cannot be measurements of this series.
    package var errorCodes: [Double] { ErrorCode.all.filter(isErrorCode) }

    /// Whether a past value is a code that lies outside all that the series has shown.
    func isErrorCode(_ value: Double) -> Bool {
        ErrorCode.all.contains(value) && !counter.isKnown && picture.memory.all.peaks.distance(of: value) > 0
            && ErrorCode.isLeap(to: value, from: picture.memory.all.peaks.edge(near: value))
            && !setPoints.ranges.contains { $0.contains(value) }
    }
}
