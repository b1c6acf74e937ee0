import Core
import Ports
import Telemetry

/// The rows of `/latest` for all of an owner's devices, kept between queries. A query rebuilds only the slots that have
/// changed, or whose rows have changed with time.
struct FleetRows {
    private struct Built {
        /// The times at which the slot's rows hold, unless the slot changes. A wall clock can also step back.
        var valid = Instant.epoch..<Instant.epoch
        var isWarm = false
    }

    /// Sorted by device.
    private var devices: [LatestDevice] = []
    /// The slot of each of `devices`.
    private var deviceSlots: [UInt16] = []
    private var built = [Built](repeating: Built(), count: Slot.count)
    private(set) var askedAt = Instant.epoch

    /// Whether the query selects by nothing but a range of device ids.
    static func answers(_ query: LatestQuery) -> Bool {
        query.devices == nil && query.metric == nil && query.result == nil && query.since == nil
    }

    mutating func invalidate(slot index: Int) { built[index] = Built() }

    /// - Parameter state: A slot's series, and whether they are complete; nil if the slot is not open.
    mutating func reply(
        by builder: LatestBuilder, version: UInt64, state: (Int) -> (series: SeriesStates, isWarm: Bool)?
    ) -> LatestReply {
        let (query, now) = (builder.query, builder.now)
        askedAt = now
        var whole = builder
        (whole.query.after, whole.query.limit, whole.validMax) = (nil, nil, .max)
        var fresh: [(device: LatestDevice, slot: UInt16)] = []
        let isDue = built.map { !$0.valid.contains(now) }
        for index in built.indices where isDue[index] {
            let slot = state(index)
            let rows = whole.rows(from: CollectionOfOne(slot?.series ?? SeriesStates()))
            built[index] = Built(
                valid: now..<now.advanced(byMicroseconds: rows.validFor), isWarm: slot?.isWarm ?? false)
            for device in rows.devices { fresh.append((device, UInt16(index))) }
        }
        if isDue.contains(true) { replace(slots: isDue, with: fresh) }
        let start = query.after.map { after in devices.partitionPoint { $0.device <= after } } ?? 0
        let count = min(devices.count - start, query.limit ?? .max)
        let until = built.lazy.map(\.valid.upperBound).min() ?? now
        return LatestReply(
            devices: count == devices.count ? devices : Array(devices[start..<start + count]),
            warm: SlotSet(built.indices.filter { built[$0].isWarm }.map { Slot(UInt16($0)) }), version: version,
            validFor: min(LatestReply.validMax, until.microseconds(since: now)))
    }

    /// The first place from `start` on whose device does not precede this one. It is often `start` itself.
    private static func place(of device: DeviceID, in devices: [LatestDevice], from start: Int) -> Int {
        var step = 1
        while start + step < devices.count, devices[start + step].device < device { step *= 2 }
        return devices[start..<min(start + step, devices.count)].partitionPoint { $0.device < device }
    }

    private mutating func replace(slots isReplaced: [Bool], with fresh: [(device: LatestDevice, slot: UInt16)]) {
        // Sort indices, because moving a row retains its parts.
        let names = fresh.map(\.device.device)
        let order = names.indices.sorted { names[$0] < names[$1] }
        let (old, oldSlots) = (exchange(&devices, with: []), exchange(&deviceSlots, with: []))
        let count = oldSlots.count { !isReplaced[Int($0)] } + fresh.count
        devices.reserveCapacity(count)
        deviceSlots.reserveCapacity(count)
        var next = 0
        for index in order.map(Optional.init) + [nil] {
            let end = index.map { index in Self.place(of: names[index], in: old, from: next) } ?? old.count
            while next < end {
                if !isReplaced[Int(oldSlots[next])] {
                    devices.append(old[next])
                    deviceSlots.append(oldSlots[next])
                }
                next += 1
            }
            guard let index else { break }
            devices.append(fresh[index].device)
            deviceSlots.append(fresh[index].slot)
        }
    }
}
