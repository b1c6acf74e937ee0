import Core
import Platform
import Ports
import Telemetry

/// Catches up on missed deletions: the deleting node may have died, or failed to reach this one.
extension Scoring {
    /// Minimum interval between tombstone reads, in microseconds. Each covers all slots held here.
    static let deletionsPause: Int64 = 10_000_000

    private static let welcomedMax = 100

    /// Drops the state of devices that were deleted or retired since the last check.
    func learnDeletions() async {
        guard clock.moment >= deletionsDueAt, let count = try? await store.deletions(), count != deletionsKnown else {
            return
        }
        deletionsDueAt = clock.moment.advanced(byMicroseconds: Self.deletionsPause)
        // On the first check and after a hand-over, tombstones may predate the state held here.
        let isNews = deletionsKnown != nil
        let gifts = giftsCount
        let held = slots.filled.map { Slot(UInt16($0)) }
        let limit = StateLoading.tombstonesMax
        guard let tombstones = try? await store.tombstones(in: held, limit: limit),
            let retired = try? await store.retiredDevices(limit: limit)
        else { return }
        for tombstone in tombstones { forget(tombstone, isNews: isNews) }
        // No flush runs meanwhile, so a device that has come back since the read still shows its activity.
        for (slot, devices) in Dictionary(grouping: retired.keys, by: Slot.init(of:))
        where slots[Int(slot.number)].retire(devices) {
            noteChange(in: Int(slot.number))
        }
        self.retired.devices = Set(retired.keys).union(returned)
        deletionsKnown = gifts == giftsCount ? count : nil
    }

    private var returned: [DeviceID] {
        retired.devices.filter { !slots[Int(Slot(of: $0).number)].metrics(of: $0).isEmpty }
    }

    /// Loads the other series of a retired device that reports again. A watched one that stays away then falls silent.
    func welcomeReturned() async {
        guard clock.moment >= retired.dueAt else { return }
        retired.dueAt = clock.moment.advanced(byMicroseconds: Self.deletionsPause)
        // The store hides the rows of a device until a flush has told it of the return.
        for device in returned.prefix(Self.welcomedMax) {
            do { guard try await store.device(device)?.isRetired != true else { continue } } catch { return }
            retired.devices.remove(device)
            slots[Int(Slot(of: device).number)].askForRows()
        }
    }

    /// Call it before loading rows. Once a flush has told the store of a device's return, nothing shows that its rows were
    /// left out.
    func noteRetired() async throws(StoreError) {
        retired.devices.formUnion(try await store.retiredDevices(limit: StateLoading.tombstonesMax).keys)
    }

    /// Has the next owner load the rows of the devices that have returned and not been welcomed yet.
    func passOnReturned(in leaving: Set<Slot>) {
        for slot in Set(returned.map(Slot.init(of:))).intersection(leaving) { slots[Int(slot.number)].askForRows() }
    }

    /// Forces another tombstone check, since a slot's previous owner may have missed deletions.
    func noteGifts() {
        giftsCount &+= 1
        deletionsKnown = nil
    }

    /// - Parameter isNews: whether the device was deleted just now.
    func forget(_ tombstone: Tombstone, isNews: Bool) {
        // Needed even if the slot got the tombstone in a hand-over, which leaves buffered silences alone.
        silences.forget(tombstone.device, noticedUntil: tombstone.time)
        let slot = Slot(of: tombstone.device)
        guard !slots[Int(slot.number)].knows(tombstone) else { return }
        let event = isNews ? SlotCore.Event.forget(tombstone.device, at: tombstone.time) : .bury(tombstone)
        for effect in handle(event, in: slot) { perform(effect) }
        silences.forget(tombstone.device, noticedUntil: clock.instant)
    }
}
