import Core
import CoreMetrics
import Logging
import Platform
import Ports
import Synchronization
package import Telemetry
import Transport
import Upkeep

/// Performs the core's I/O effects outside the actor and reports each result as an event.
extension Ingest {
    /// Performs one effect without blocking the actor and reports the result.
    nonisolated func perform(_ order: IngestCore.Effect) async {
        switch order {
        case .append(let number, let records): await append(number, records)
        case .call(let owner, let call): await self.call(owner, call)
        case .ship(let number, let keeper, let shipment): await ship(number, shipment, to: keeper)
        case .commit(let transaction): await commit(transaction)
        case .rehearse(let batches): await rehearse(batches)
        case .claim(let log, let old, let writer): await claim(log, from: old, writer)
        case .register(let log, let writer, let replaced): await register(log, writer, replacing: replaced)
        case .readCheckpoint(let log): await readCheckpoint(log)
        case .readLog(let purpose, let id, let start): await read(purpose, id, start)
        case .trim(let id, let position):
            await log.trim(before: position, of: id, after: watch == nil ? 0 : KeptSegments.keptFor)
        case .retire(let old, let reason): await retire(old, reason)
        case .acknowledge, .refuse: return  // answered in `step`
        }
    }

    private nonisolated func append(_ number: IngestCore.AppendNumber, _ records: [LogRecord]) async {
        let needsSync = records.contains(where: \.holdsReadings)
        do {
            if needsSync, hasKeeper.load(ordering: .relaxed) {
                try await appendAndShip(number, records)
            } else {
                try await log.append(records, sync: needsSync)
            }
            await appended(number, holdsReadings: needsSync)
        } catch {
            await step(.appendFailed(number, await report(error)))
        }
    }

    private func appended(_ number: IngestCore.AppendNumber, holdsReadings: Bool) {
        if holdsReadings, exchange(&isLogFull, with: false) {
            noteRoom()
            logger.notice("the ingest log accepts readings again")
        }
        step(.appended(number))
    }

    /// Maps a log error to an append failure. A full log is reported once, until it has room again.
    private func report(_ error: LogError) -> IngestCore.AppendFailure {
        switch error.code {
        case .full, .diskFull, .busy:
            if !isLogFull { logger.warning("the ingest log is refusing readings", metadata: ["reason": "\(error)"]) }
            isLogFull = true
            if error.code == .diskFull { diskFull.store(true, ordering: .relaxed) }
            return switch error.code {
            case .diskFull: .diskFull("\(error)")
            case .busy: .busy("\(error)")
            default: .full("\(error)")
            }
        case .invalidRecords:
            logger.error("the ingest log refused a batch", metadata: ["reason": "\(error)"])
            return .refused("\(error)")
        case .failed, .closed, .staleCursor, .locked, .folder, .unusable:
            logger.critical(
                "the ingest log failed; this node refuses readings until it is restarted",
                metadata: ["reason": "\(error)"])
            return .failed("\(error)")
        }
    }

    private static let historyDeadline = Duration.microseconds(IngestLimits().historyDeadline)

    private nonisolated func call(_ owner: Owner, _ call: ScoreCall) async {
        do {
            let deadline = call.history.isEmpty ? ClusterActorSystem.deadline : Self.historyDeadline
            let reply = try await ClusterActorSystem.$deadline.withValue(deadline) {
                try await scoring(owner).score(call)
            }
            await called(owner, .scored(call.number, reply.answer))
        } catch {
            if !Task.isCancelled {
                logger.warning("a scoring call failed", metadata: ["owner": "\(owner)", "reason": "\(error)"])
            }
            await called(owner, .callFailed(call.number, Self.failure(error)))
        }
    }

    private func called(_ owner: Owner, _ outcome: IngestCore.Event) {
        if case .callFailed = outcome { ownerWatch.failed(owner, now: clock.moment) } else { ownerWatch.judged(owner) }
        step(outcome)
    }

    /// Distinguishes an owner that is gone from one that did not answer.
    private static func failure(_ error: any Error) -> IngestCore.CallFailure {
        switch error {
        case ClusterActorError.unknownNode, ClusterActorError.nodeGone: .ownerLost
        default: .noAnswer
        }
    }

    /// See `IntakeService.precedeCommits`.
    package nonisolated func precedeCommits(with work: (@Sendable ([Instant]) async -> Void)?) {
        beforeCommit.withLock { $0 = work }
    }

    private nonisolated func commit(_ transaction: StoreTransaction) async {
        let imports = transaction.batches.map(\.readings).filter(ImportedSpans.hasPast)
        if !imports.isEmpty { await beforeCommit.withLock { $0 }?(imports.map(\.receivedAt)) }
        if let journal = store as? any JournalStore {
            let inherited = transaction.batches.filter { copying.takeover != nil || $0.position < log.inheritedEnd }
            // A journal that fails must not hold readings back.
            try? await InheritedImports.note(inherited.map(\.readings), of: transaction.log, in: journal)
        }
        do {
            let row = try await store.commit(transaction)
            NodeMetrics.stored.increment(by: transaction.readingsCount)
            await storeAnswered(nil)
            await step(.committed(row))
        } catch {
            switch error.code {
            // The store is reachable. The core reads the checkpoint next to resolve the conflict.
            case .conflict: break
            case .refused: await storeRefused(error)
            default: await storeAnswered(error)
            }
            await step(.commitFailed(Self.failure(error)))
        }
    }

    private nonisolated func rehearse(_ batches: [ScoredBatch]) async {
        do throws(StoreError) {
            await step(.rehearsed(try await store.rehearse(batches)))
        } catch {
            await step(.rehearsalFailed(error.message, isAnswer: error.code.isAnswer))
            if await core.isStoreTakingNothing { await storeAnswered(error) }
        }
    }

    private static func failure(_ error: StoreError) -> IngestCore.CommitFailure {
        switch error.code {
        case .refused: .refused(error.message)
        case .conflict: .conflict
        case .unavailable, .unknownSeries, .fenced, .unusable: .unknown(error.message)
        }
    }

    private nonisolated func claim(_ log: LogID, from old: WriterID, _ writer: WriterID) async {
        let reach = await core.claimedReach ?? .start
        await report { () async throws(StoreError) in
            try await self.store.claim(log: log, from: old, by: writer, reach: reach)
        }
    }

    private nonisolated func register(_ log: LogID, _ writer: WriterID, replacing replaced: LogID?) async {
        let node = copying.takeover?.source.node ?? node
        await report { () async throws(StoreError) in
            try await self.store.register(log: log, node: node, by: writer, replacing: replaced)
        }
    }

    private nonisolated func readCheckpoint(_ log: LogID) async {
        await report { () async throws(StoreError) in try await self.store.checkpoint(of: log) }
    }

    private nonisolated func report(_ row: () async throws(StoreError) -> Checkpoint?) async {
        do throws(StoreError) {
            let row = try await row()
            log.hold(from: row?.position ?? .start, of: log.id)
            try await watch?.prepareToStore()
            await step(.checkpoint(row))
            await rowWasRead()
        } catch {
            await storeAnswered(error)
            await step(.checkpointUnavailable)
        }
    }

    private nonisolated func read(_ purpose: IngestCore.ReadPurpose, _ id: LogID, _ start: IngestCore.ReadStart) async {
        let (cursor, wanted): (LogCursor, LogPosition) =
            switch start {
            case .cursor(let cursor): (cursor, .start)
            case .position(let position): (log.cursor(at: position), purpose == .backfill ? position : .start)
            }
        // The log was retired after this read was issued, so the position now refers to other readings.
        guard cursor.log == id else { return await step(.logReadFailed(purpose, id)) }
        do {
            let chunk = try await log.read(from: cursor, bytesMax: Self.readBytesMax, wanted: wanted)
            await step(.logRead(purpose, chunk.records, next: chunk.next, isAtEnd: chunk.isAtEnd))
        } catch {
            logger.error("the ingest log cannot be read", metadata: ["reason": "\(error)"])
            await step(.logReadFailed(purpose, id))
        }
    }

    /// A full or locked store still serves reads, so a read counts as recovery only if no writes are pending.
    private func rowWasRead() {
        if core.ledger.pending == 0 { storeAnswered(nil) }
    }

    /// Logs at most once a minute, since isolating each bad reading takes several refusals.
    private func storeRefused(_ error: StoreError) {
        let now = clock.moment
        guard storeRefusedAt.map({ $0.advanced(byMicroseconds: Self.refusalLinePeriod) <= now }) ?? true else { return }
        storeRefusedAt = now
        logger.warning(
            """
            the store refused a transaction; retrying in parts and moving individually refused readings to the \
            quarantine table
            """,
            metadata: ["reason": "\(error)"])
    }

    private static let refusalLinePeriod: Int64 = 60_000_000

    /// Logs once when the store becomes unavailable and once when it recovers.
    private func storeAnswered(_ error: StoreError?) {
        let wasAway = exchange(&storeFailure, with: error) != nil
        if let error, !wasAway {
            logger.error(
                "the store does not answer; readings are kept in the ingest log until it does",
                metadata: ["reason": "\(error)"])
        } else if error == nil, wasAway {
            logger.notice("the store answers again", metadata: ["pending": "\(core.ledger.pending)"])
        }
    }
}
