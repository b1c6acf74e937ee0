import Core
import Ports
import Telemetry

/// Disk faults (full, corrupted, lost) and the final recovery from all faults.
extension World {
    mutating func fillDisk(_ node: Int, _ milliseconds: Int) {
        let folder = nodes[node].folder
        folders[folder].limitBytes = folders[folder].bytesCount
        // The first event after this time frees the disk. The schedule has no step for that.
        let freed = now.advanced(byMicroseconds: Int64(milliseconds) * 1_000)
        diskFullUntil[folder] = freed
    }

    mutating func freeDisks() {
        for (folder, until) in diskFullUntil where until <= now || isHealed {
            folders[folder].limitBytes = scenario.logBytes
            diskFullUntil[folder] = nil
        }
    }

    /// Flips one bit in a folder's records and exempts the corrupted data from the checks.
    mutating func flipBit(_ folder: Int) {
        let before = content(of: folder)
        guard folders[folder].flipBit(&random) else { return }
        mayHaveDamage = true
        hasFlipped = true
        let after = content(of: folder)
        for (position, number) in before.numbers where after.numbers[position] != number { lose(number) }
        for position in before.verdicts.subtracting(after.verdicts) {
            if let number = before.all[position] { truth.allowUnscored(number) }
        }
        judged[folder].formIntersection(after.verdicts)
    }

    /// Destroys a folder permanently.
    mutating func destroy(_ folder: Int) {
        let before = content(of: folder)
        lostLogs.insert(folders[folder].id)
        folders[folder] = VirtualFolder(
            id: LogID(using: &random), segmentBytes: scenario.segmentBytes, limitBytes: scenario.logBytes)
        rescanRecords(of: folder)
        for number in Set(before.numbers.values).sorted() { lose(number) }
    }

    private struct Content {
        /// Reading numbers by position, except copies received before their device was deleted.
        var numbers: [LogPosition: Int] = [:]
        var all: [LogPosition: Int] = [:]
        var verdicts: Set<LogPosition> = []
    }

    /// - Parameter isSynced: whether to include only synced records, which survive a power loss.
    private func content(of folder: Int, isSynced: Bool = false) -> Content {
        var content = Content()
        for segment in folders[folder].segments.indices {
            let end = isSynced ? folders[folder].segments[segment].syncedCount : .max
            for found in folders[folder].records(of: segment) where found.bytes.upperBound <= end {
                for index in 0..<found.record.count {
                    switch found.record {
                    case .readings(let position, let batch):
                        content.all[position + index] = Truth.number(of: batch.values[index])
                        if let deleted = store.tombstones[batch[index].series.device], batch.receivedAt <= deleted {
                            continue
                        }
                        content.numbers[position + index] = Truth.number(of: batch.values[index])
                    case .verdicts(let position, _): content.verdicts.insert(position + index)
                    }
                }
            }
        }
        return content
    }

    mutating func lose(_ number: Int) {
        let isStored = store.rows[number] != nil || store.quarantine.contains(number)
        guard !isStored else { return }
        let isHeld = folders.indices.contains { content(of: $0, isSynced: true).numbers.values.contains(number) }
        if !isHeld { truth.lose(number) }
    }

    // MARK: Healing

    /// Ends all faults and starts a process on every folder.
    mutating func heal() {
        isHealed = true
        trace.note(now, "heal", text: "everything heals")
        let past = Moment(microseconds: .min)
        storeAwayUntil = past
        storeSlowUntil = past
        badNetworkUntil = past
        badCommitsUntil = past
        splitUntil = past
        freeDisks()
        for node in nodes.indices {
            nodes[node].staleUntil = past
            nodes[node].isolatedUntil = past
            nodes[node].ringlessUntil = past
            nodes[node].swallowsUntil = past
            nodes[node].diskFailsNext = false
            if let life = nodes[node].life {
                resume(Address(node: node, life: life.number))
                if life.isStopping || nodes[node].life?.core.logFailure != nil { end(node, isPowerLost: false) }
            }
            start(node, .own)
        }
        let used = Set(nodes.map(\.folder))
        for folder in folders.indices where !used.contains(folder) {
            addNode(folder: folder, name: "drain\(folder)")
            start(nodes.count - 1, .own)
        }
        flockChanged()
    }
}
