import Core
import Ports
import Telemetry

/// The driver of each `IngestCore`, with its disk and the store. One owner judges everything, and never fails.
extension CopyWorld {
    private static let ring = Ring([Owner(name: "judge", incarnation: 1)])
    private static let tickPeriod: Int64 = 100_000

    func begin(_ runner: CopyHost.Runner, _ life: CopyHost.Life) {
        tell(runner, life, .started(runner.log.folder.opened))
        tell(runner, life, .ring(Self.ring))
        tick(runner, life)
    }

    private func tick(_ runner: CopyHost.Runner, _ life: CopyHost.Life) {
        guard life.isRunning, !runner.isStopped else { return }
        tell(runner, life, .tick)
        later(Self.tickPeriod, Self.tickPeriod) { self.tick(runner, life) }
    }

    func tell(_ runner: CopyHost.Runner, _ life: CopyHost.Life, _ event: IngestCore.Event) {
        guard life.isRunning, !runner.isStopped else { return }
        let singleBefore = runner.core.ledger.singleCopy
        let effects = runner.core.handle(event, now: now)
        if let number = runner.number, runner.core.isDrained { life.keeper.drained(number, now: now) }
        guard !effects.isEmpty else { return }
        trace.note(
            now, "tell", UInt64(effects.count), runner.core.ledger.pending,
            text: "\(life.owner) \(runner.core.log) \(event.brief) -> \(effects.map(\.brief).joined(separator: ", "))")
        var acknowledged: [Int] = []
        for effect in effects {
            switch effect {
            case .acknowledge(let ids): acknowledged += ids.flatMap { life.requests.removeValue(forKey: $0) ?? [] }
            case .refuse(let ids, _): for id in ids { life.requests[id] = nil }
            default: perform(effect, runner, life)
            }
        }
        acknowledge(acknowledged, at: life, counted: runner.core.ledger.singleCopy - singleBefore)
    }

    private func perform(_ effect: IngestCore.Effect, _ runner: CopyHost.Runner, _ life: CopyHost.Life) {
        let report = { (event: IngestCore.Event) in self.later(20, 2_000) { self.tell(runner, life, event) } }
        let node = runner.core.notice.source.node
        switch effect {
        case .call(_, let call):
            let answer = ScoreAnswer(verdicts: VerdictBatch(repeating: .learning, count: call.count))
            later(200, 60_000) { report(.scored(call.number, answer)) }
        case .ship(let number, let keeper, let shipment):
            ship(shipment, from: life, to: keeper) { report(.shipped(number, $0)) }
        case .readCheckpoint(let log):
            ask(report, else: .checkpointUnavailable) { .checkpoint(self.store.row(of: log)) }
        case .claim(let log, let old, let writer):
            let reach = runner.core.claimedReach
            ask(report, else: .checkpointUnavailable) {
                .checkpoint(self.store.claim(log, from: old, by: writer, reach: reach))
            }
        case .register(let log, let writer, let old):
            ask(report, else: .checkpointUnavailable) {
                .checkpoint(self.store.register(log, node: node, by: writer, replacing: old))
            }
        case .commit(let transaction):
            ask(report, else: .commitFailed(.unknown("no answer"))) {
                self.store.commit(self.planted(transaction, by: runner), [], truth: Truth()).map { .committed($0) }
                    ?? .commitFailed(.conflict)
            }
        case .rehearse: ask(report, else: .rehearsalFailed("no answer", isAnswer: false)) { .rehearsed(1) }
        default:
            if fault == .shippedBeforeWrite, case .append(let number, _) = effect {
                later(0, 0) { self.tell(runner, life, .written(number)) }
            }
            later(50, 3_000) { if life.isRunning, !runner.isStopped { self.onDisk(effect, runner, life, report) } }
        }
    }

    private func planted(_ transaction: StoreTransaction, by runner: CopyHost.Runner) -> StoreTransaction {
        guard fault == .gapSkipped, runner.number != nil, transaction.end == runner.core.end else { return transaction }
        return StoreTransaction(
            log: transaction.log, writer: transaction.writer, start: transaction.start, end: transaction.accepted,
            batches: transaction.batches, damaged: transaction.accepted - transaction.end,
            accepted: transaction.accepted)
    }

    /// A call that gets no answer may have had its effect, or may have it later.
    private func ask(
        _ report: @escaping (IngestCore.Event) -> Void, else failure: IngestCore.Event,
        _ call: @escaping () -> IngestCore.Event
    ) {
        later(200, 40_000) { [self] in
            guard storeAwayUntil <= now else { return later(10_000, 3_000_000) { report(failure) } }
            guard lossyUntil > now, chance(30) else { return report(call()) }
            if chance(60) { later(0, 2_000_000) { _ = call() } }
            report(failure)
        }
    }

    private func onDisk(
        _ effect: IngestCore.Effect, _ runner: CopyHost.Runner, _ life: CopyHost.Life,
        _ report: @escaping (IngestCore.Event) -> Void
    ) {
        let (log, host) = (runner.log, life.host)
        switch effect {
        case .append(let number, let records):
            if let failure = write(records, to: log, on: host) { return report(.appendFailed(number, failure)) }
            guard records.contains(where: \.holdsReadings) else { return report(.appended(number)) }
            tell(runner, life, .written(number))
            sync(log, life) { report($0 ? .appended(number) : .appendFailed(number, .failed("the disk is dead"))) }
        case .readLog(let purpose, let id, let start):
            guard log.folder.id == id, !host.isDiskDead else { return report(.logReadFailed(purpose, id)) }
            let (records, next, isAtEnd) = log.folder.read(from: start, recordsMax: 5 + random.draw(below: 40))
            report(.logRead(purpose, records, next: next, isAtEnd: isAtEnd))
        case .trim(let id, let position): if log.folder.id == id { log.folder.trim(before: position) }
        case .retire:
            guard !host.isDiskDead else { return report(.logFailed("the disk is dead")) }
            retirementsCount += 1
            log.folder.retire(newID: LogID(using: &random), from: runner.core.retainsFrom)
            tell(runner, life, .retired(log.folder.opened))
        default: break
        }
    }

    func write(_ records: [LogRecord], to log: CopyHost.Log, on host: CopyHost) -> IngestCore.AppendFailure? {
        guard !host.isDiskDead else { return .failed("the disk is dead") }
        if host.fullUntil > now, records.contains(where: \.holdsReadings) { return .diskFull("no room") }
        if let failure = log.folder.append(records) {
            problem("a log of \(host.name) refuses: \(failure)")
            return failure
        }
        for case .readings(_, let batch) in records { log.unsynced += batch.values.map(Truth.number) }
        return nil
    }

    func sync(_ log: CopyHost.Log, _ life: CopyHost.Life, then report: @escaping (_ isDone: Bool) -> Void) {
        later(200, life.host.slowUntil > now ? 3_000_000 : 15_000) {
            guard life.isRunning else { return }
            guard !life.host.isDiskDead else { return report(false) }
            log.folder.sync()
            if log.source != nil { self.copied.formUnion(log.unsynced) }
            log.unsynced = []
            report(true)
        }
    }

    /// Opening a copy syncs what has survived.
    func noteSynced(_ log: CopyHost.Log) {
        for segment in log.folder.segments.indices {
            for case .readings(_, let batch) in log.folder.records(of: segment).map(\.record) {
                copied.formUnion(batch.values.map(Truth.number))
            }
        }
    }
}
