import Core
import Distributed
import Pipeline
import Platform
import Ports
import Telemetry

/// Connects `LateJoin` to a node's roles.
extension LateJoin {
    /// The log of a past day gets its line first, so that no crash leaves a change without one.
    static func erase(_ choice: ReadingChoice, on node: Deriver.Surroundings) async throws {
        let now = node.intake.receiptTime()
        if choice.range.lowerBound < CalendarUnit.day.period(around: now, on: node.settings.wallClock).lowerBound {
            var entry = JournalEntry(.deletion, Alarm.Remark(by: "Starling", at: now, note: replaced))
            (entry.device, entry.metric, entry.span) = (choice.series.device, choice.series.metric, choice.range)
            entry.readings = choice.keys?.reduce(into: JournalEntry.Readings()) { $0.add($1.value) }
            guard try await node.records.add(entry) != nil else { throw StoreError(.refused, "the journal is full") }
        }
        _ = try await node.eraser.delete(choice, at: now)
    }

    init(_ deriver: Deriver, on node: Deriver.Surroundings) {
        self.init(
            deriver: deriver, names: { node.plantKeeper.names },
            read: { try await node.archive.history(of: $0, from: $1, to: .distantFuture, after: nil, limit: $2) },
            silences: { try await node.store.silences($0) }, erase: { try await Self.erase($0, on: node) },
            retract: { await $0.send(to: node.scoring, or: node.peers) },
            mark: {
                // The deriver logs or reports each reading within its own limits.
                let count = await node.scoring.whenLocal { $0.deriving.queue.addedCount } ?? 0
                while await node.scoring.whenLocal({ $0.deriving.queue.doneCount < count }) == true,
                    await deriver.pause()
                {}
                let (begin, peers) = (node.clock.moment, node.peers)
                return { asksPeers in
                    let age = node.clock.moment.microseconds(since: begin)
                    guard await node.ingest.backlog() <= age else { return false }
                    return asksPeers ? await peers.backlog() ?? .max <= age : true
                }
            })
    }
}

extension Peers {
    /// The age of the other owners' oldest unstored reading, in microseconds; nil if one does not answer.
    func backlog() async -> Int64? {
        let answers = await ask(owners, within: Self.timeout) { try await self.overview(of: $0).status().backlog }
        return answers.missing.isEmpty ? answers.given.map(\.answer).max() ?? 0 : nil
    }
}
