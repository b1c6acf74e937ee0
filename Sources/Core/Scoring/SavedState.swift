import Detection

/// The parts of a `SeriesState` in the store and in a hand-over.
///
/// The bytes have the detector, the rhythm, the marked sections in their order, and the panel up to the end. 0.3 looks for
/// the panel after the context, but ignores the rest of a trend's section. So beside a panel, newer sections go there.
struct SavedState {
    /// Nil if the detector state has an unknown version.
    var detector: DetectorState?
    /// Nil if there is none, as in states of 0.1.
    var rhythm: Rhythm?
    var limits = LimitWatch()
    var states: StateWatch?
    var trend: LimitForecast?
    var context: ContextModel?
    var lateFaults: LateFaults?
    var uploads: UploadSpans?
    var panel: DevicePanel?

    /// Marks a length-prefixed detector state followed by more sections. Never a valid detector state version.
    static let restMark: UInt8 = 0xFE
    /// Marks the length-prefixed rhythm. Never a valid metric count, with which a panel begins.
    static let rhythmMark: UInt8 = 0xFD
    /// Marks the limit breaches, which have a two-byte length prefix.
    static let limitsMark: UInt8 = 0xFC
    /// Marks the watch of states, which has a two-byte length prefix too.
    static let statesMark: UInt8 = 0xFA
    /// Mark the trend, the context, the late faults and the uploads, which are written like the states.
    static let trendMark: UInt8 = 0xF9
    static let contextMark: UInt8 = 0xF8
    static let lateMark: UInt8 = 0xF7
    static let uploadsMark: UInt8 = 0xF6
    /// Marks the detector's diary. It stands apart, so that 0.3 can read the rest of the detector.
    static let diaryMark: UInt8 = 0xF5
    /// Fills the trend's section of a series that has none.
    private static let noTrend = LimitForecast().encoded()

    static func decoded(_ bytes: [UInt8]) -> SavedState {
        guard bytes.first == restMark, bytes.count > 3 else {
            return SavedState(detector: DetectorState(decoding: bytes))
        }
        let count = Int(bytes[1]) | Int(bytes[2]) << 8
        var rest = bytes[3...]
        guard count <= rest.count else { return SavedState() }
        var known = SavedState(detector: DetectorState(decoding: rest.prefix(count)))
        rest = rest.dropFirst(count)
        if rest.first == rhythmMark {
            let length = Int(rest.dropFirst().first ?? 0)
            rest = rest.dropFirst(2)
            known.rhythm = Rhythm(decoding: rest.prefix(length))
            rest = rest.dropFirst(length)
        }
        known.limits = Self.take(limitsMark, from: &rest).flatMap { LimitWatch(decoding: $0) } ?? LimitWatch()
        known.states = Self.take(statesMark, from: &rest).flatMap(StateWatch.init(decoding:))
        if let section = Self.take(trendMark, from: &rest) {
            known.trend = section.starts(with: noTrend) ? nil : LimitForecast(decoding: section)
            var newer = section.dropFirst((known.trend?.encoded() ?? noTrend).count)
            known.takeNewerSections(from: &newer)
        }
        known.context = Self.take(contextMark, from: &rest).flatMap(ContextModel.init(decoding:))
        known.takeNewerSections(from: &rest)
        known.panel = DevicePanel(decoding: rest)
        return known
    }

    /// Takes the sections that 0.3 does not know.
    private mutating func takeNewerSections(from rest: inout ArraySlice<UInt8>) {
        if let bytes = Self.take(Self.lateMark, from: &rest) { lateFaults = LateFaults(decoding: bytes) }
        if let bytes = Self.take(Self.uploadsMark, from: &rest) { uploads = UploadSpans(decoding: bytes) }
        if let bytes = Self.take(Self.diaryMark, from: &rest) { detector?.add(diary: bytes) }
    }

    private static func take(_ mark: UInt8, from rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard rest.first == mark, rest.count > 2 else { return nil }
        let length = Int(rest[rest.startIndex + 1]) | Int(rest[rest.startIndex + 2]) << 8
        defer { rest = rest.dropFirst(3 + length) }
        return rest.dropFirst(3).prefix(length)
    }

    private static func section(_ mark: UInt8, _ bytes: [UInt8]?) -> [UInt8] {
        guard let bytes, !bytes.isEmpty else { return [] }
        return [mark, UInt8(bytes.count & 0xFF), UInt8(bytes.count >> 8)] + bytes
    }

    static func encoded(_ state: SeriesState) -> [UInt8] {
        let (detector, diary) = state.detector.encodedApart()
        let panel = state.panel?.encoded() ?? []
        var newer = section(lateMark, state.vigil?.lateFaults.encoded())
        newer += section(uploadsMark, state.vigil?.review?.waiting.encoded())
        newer += section(diaryMark, diary)
        var trend = state.trend?.encoded()
        if !panel.isEmpty { (trend, newer) = ((trend ?? noTrend) + newer, []) }
        var bytes = section(restMark, detector)
        if state.rhythm != Rhythm() {
            let rhythm = state.rhythm.encoded()
            bytes += [rhythmMark, UInt8(rhythm.count)] + rhythm
        }
        bytes += section(limitsMark, VigilMark.limits(of: state).encoded())
        bytes += section(statesMark, state.states?.encoded())
        bytes += section(trendMark, trend)
        bytes += section(contextMark, state.context?.encoded())
        return bytes + newer + panel
    }
}
