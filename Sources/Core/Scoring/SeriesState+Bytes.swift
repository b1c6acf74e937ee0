import Detection
package import Ports
package import Telemetry

/// The encoding for the store and for hand-over: the detector state, then the rhythm, any limit breaches,
/// states, trend and context, and the device's panel if the series carries a validated one.
extension SeriesState {
    /// Marks a length-prefixed detector state followed by more sections. Never a valid detector state version.
    private static let restMark: UInt8 = 0xFE
    /// Marks the length-prefixed rhythm. Never a valid metric count, with which a panel begins.
    private static let rhythmMark: UInt8 = 0xFD
    /// Marks the limit breaches, which have a two-byte length prefix.
    private static let limitsMark: UInt8 = 0xFC
    /// Marks the watch of states, which has a two-byte length prefix too.
    private static let statesMark: UInt8 = 0xFA
    /// Mark the trend, the context and the late faults, which are written like the states.
    private static let trendMark: UInt8 = 0xF9
    private static let contextMark: UInt8 = 0xF8
    private static let lateMark: UInt8 = 0xF7
    static let bytesMax =
        3 + DetectorState.encodedCountMax + 2 + Rhythm.encodedCountMax + 3 + LimitWatch.encodedCountMax
        + 3 + StateWatch.encodedCountMax + 3 + LimitForecast.encodedCountMax + 3 + ContextModel.encodedCountMax + 3
        + LateFaults.encodedCountMax
        + DevicePanel.encodedCountMax

    /// The encoded state. Without rhythm, breaches or panel it is the bare detector state, as in 0.1.
    var encoded: [UInt8] {
        let detector = detector.encoded()
        var rest = panel?.encoded() ?? []
        for (mark, part) in [
            (Self.lateMark, vigil?.lateFaults.encoded() ?? []),
            (Self.contextMark, context?.encoded() ?? []), (Self.trendMark, trend?.encoded() ?? []),
            (Self.statesMark, states?.encoded() ?? []),
            (Self.limitsMark, VigilMark.limits(of: self).encoded()),
        ]
        where !part.isEmpty {
            rest = [mark, UInt8(part.count & 0xFF), UInt8(part.count >> 8)] + part + rest
        }
        if rhythm != Rhythm() {
            let rhythm = rhythm.encoded()
            rest = [Self.rhythmMark, UInt8(rhythm.count)] + rhythm + rest
        }
        guard !rest.isEmpty else { return detector }
        let count = UInt16(detector.count)
        return [Self.restMark, UInt8(count & 0xFF), UInt8(count >> 8)] + detector + rest
    }

    /// The row for the store. The state then counts as written.
    mutating func takeRow(of series: Series) -> LatestRow {
        if hasVigil { keepVigil { $0.hasUnsavedSpan = false } }
        defer { (unsaved, isHeard) = (UnsavedChanges(), false) }
        return row(of: series)
    }

    /// - Precondition: has a reading.
    package func row(of series: Series) -> LatestRow {
        var row = LatestRow(
            series: series, time: time ?? .epoch, value: value, verdict: verdict, lastHeard: lastHeard,
            usualInterval: rhythm.usualInterval, state: encoded, isHeard: isHeard)
        if let vigil, vigil.hasStepped, let before = vigil.timeBeforeStep, before > row.time {
            row.replacesThrough = before
        }
        return row
    }

    /// An upper bound of the count of `encoded`.
    var encodedCountMax: Int {
        3 + detector.encodedCount + 2 + Rhythm.encodedCountMax + 3 + VigilMark.limits(of: self).encoded().count
            + (states == nil ? 0 : 3 + StateWatch.encodedCountMax)
            + (hasTrend ? 3 + LimitForecast.encodedCountMax : 0)
            + (context.map { 3 + $0.encodedCount } ?? 0) + (vigil.map { 3 + $0.lateFaults.encoded().count } ?? 0)
            + (panel?.watch == nil ? 0 : DevicePanel.encodedCountMax)
    }

    /// The parts of an encoded state that could be decoded.
    struct Decoded {
        /// Nil if the detector state has an unknown version.
        var detector: DetectorState?
        /// Nil if there is none, as in states of 0.1.
        var rhythm: Rhythm?
        var limits = LimitWatch()
        var states: StateWatch?
        var trend: LimitForecast?
        var context: ContextModel?
        var lateFaults: LateFaults?
        var panel: DevicePanel?
    }

    static func decoded(_ bytes: [UInt8]) -> Decoded {
        guard bytes.first == restMark, bytes.count > 3 else { return Decoded(detector: DetectorState(decoding: bytes)) }
        let count = Int(bytes[1]) | Int(bytes[2]) << 8
        var rest = bytes[3...]
        guard count <= rest.count else { return Decoded() }
        var known = Decoded(detector: DetectorState(decoding: rest.prefix(count)))
        rest = rest.dropFirst(count)
        if rest.first == rhythmMark {
            let length = Int(rest.dropFirst().first ?? 0)
            rest = rest.dropFirst(2)
            known.rhythm = Rhythm(decoding: rest.prefix(length))
            rest = rest.dropFirst(length)
        }
        func part(_ mark: UInt8) -> ArraySlice<UInt8>? {
            guard rest.first == mark, rest.count > 2 else { return nil }
            let length = Int(rest[rest.startIndex + 1]) | Int(rest[rest.startIndex + 2]) << 8
            defer { rest = rest.dropFirst(3 + length) }
            return rest.dropFirst(3).prefix(length)
        }
        known.limits = part(limitsMark).flatMap { LimitWatch(decoding: $0) } ?? LimitWatch()
        known.states = part(statesMark).flatMap(StateWatch.init(decoding:))
        known.trend = part(trendMark).flatMap(LimitForecast.init(decoding:))
        known.context = part(contextMark).flatMap(ContextModel.init(decoding:))
        known.lateFaults = part(lateMark).map(LateFaults.init(decoding:))
        known.panel = DevicePanel(decoding: rest)
        return known
    }
}
