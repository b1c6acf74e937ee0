package import Telemetry

/// The states of a slot's series in flat memory, with an index of each device's series.
package struct SeriesStates: Sendable {
    private var numbers = SeriesNumbers()
    /// The states are optional, so that they can be changed in place through optional chaining.
    private var states: [SeriesState?] = []
    /// The number of each device's first series, and a table of places in that list.
    private var firsts: [UInt32] = []
    private var devicePlaces = OpenTable()
    /// By a series' number: that of another series of its device. `last` ends the chain.
    private var next: [UInt32] = []
    private static let last = UInt32.max
    /// The count of `firsts`. A driver sums it over all slots, which should not fetch their arrays from memory.
    private(set) var devicesCount = 0

    package init() {}

    package init(_ all: some Sequence<(key: Series, value: SeriesState)>) {
        for (series, state) in all { self[series] = state }
    }

    package func number(of series: Series) -> Int? { numbers.number(of: series) }

    package func series(at number: Int) -> Series { numbers.series[number] }

    package subscript(at number: Int) -> SeriesState? {
        @inline(__always) _read { yield states[number] }
        @inline(__always) _modify { yield &states[number] }
    }

    /// Assigning a state adds the series if it is new. To remove series, make a new table of the others.
    package subscript(series: Series) -> SeriesState? {
        @inline(__always) _read {
            if let number = number(of: series) { yield states[number] } else { yield nil }
        }
        @inline(__always) _modify {
            if let number = number(of: series) {
                yield &states[number]
            } else {
                var new: SeriesState?
                yield &new
                if let new { append(new, for: series) }
            }
        }
    }

    /// The three steps of `StatePrefetch`. They change nothing, but a call that is not `mutating` would copy the slot.
    @inline(__always) mutating func prefetchNumber(of key: SeriesKey) { numbers.prefetchNumber(of: key) }

    @inline(__always) mutating func prefetchState(of key: SeriesKey) {
        guard let number = numbers.likelyNumber(of: key) else { return }
        numbers.prefetchSeries(number)
        states.prefetchHead()
        states.prefetch(number)
    }

    @inline(__always) mutating func prefetchDetector(of key: SeriesKey) {
        if let number = numbers.likelyNumber(of: key) { states[number]?.prefetchDetector() }
    }

    /// Adds a series that is not in the table.
    /// - Returns: Its number.
    @discardableResult
    mutating func append(_ state: SeriesState, for series: Series) -> Int {
        let number = states.count
        numbers.append(series)
        states.appendSparingly(state)
        if let first = first(of: series.device) {
            next.append(exchange(&next[first], with: UInt32(number)))
        } else {
            next.append(Self.last)
            firsts.append(UInt32(number))
            devicesCount += 1
            devicePlaces.insert(firsts.count - 1, hash: Self.hash(series.device))
        }
        return number
    }

    // MARK: Devices

    var devices: [DeviceID] { firsts.map { series(at: Int($0)).device } }

    /// The numbers of a device's series, in no order.
    func numbers(of device: DeviceID) -> Chain { Chain(links: next, number: first(of: device)) }

    /// The same for each device.
    var chains: some Sequence<Chain> { firsts.lazy.map { [next] in Chain(links: next, number: Int($0)) } }

    /// A device's metrics, in no order.
    func metrics(of device: DeviceID) -> [Metric] { numbers(of: device).map { series(at: $0).metric } }

    struct Chain: Sequence, IteratorProtocol {
        fileprivate let links: [UInt32]
        fileprivate var number: Int?

        mutating func next() -> Int? {
            guard let number else { return nil }
            self.number = links[number] == SeriesStates.last ? nil : Int(links[number])
            return number
        }

        /// Unlike counting, this stops early.
        func isLonger(than count: Int) -> Bool { dropFirst(count).contains { _ in true } }
    }

    private func first(of device: DeviceID) -> Int? {
        devicePlaces.find(Self.hash(device)) { series(at: Int(firsts[$0])).device == device }.map { Int(firsts[$0]) }
    }

    private static func hash(_ device: DeviceID) -> UInt64 { UInt64(truncatingIfNeeded: device._rawHashValue(seed: 0)) }
}

extension SeriesStates: RandomAccessCollection {
    package var startIndex: Int { 0 }
    package var endIndex: Int { states.count }

    package subscript(number: Int) -> (key: Series, value: SeriesState) {
        (series(at: number), states[number] ?? SeriesState())
    }

    package var keys: [Series] { indices.map(series(at:)) }

    package var dictionary: [Series: SeriesState] { Dictionary(lazy.map { ($0.key, $0.value) }) { first, _ in first } }
}

/// The order of insertion does not count.
extension SeriesStates: Hashable {
    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.count == rhs.count && lhs.allSatisfy { rhs[$0.key] == $0.value }
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(dictionary) }
}
