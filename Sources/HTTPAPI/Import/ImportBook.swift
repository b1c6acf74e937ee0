import Formats
import Gate
import HTTPServer
import Ports
import Telemetry

/// Notes which readings of an import were there before it, and undoes the others (docs/develop/decisions/0062).
struct ImportBook {
    struct Undone {
        var deleted = 0
        /// The stored readings of the part that stay.
        var kept = 0
        /// Whether the part was announced. Otherwise the undo cannot tell who sent a reading.
        var isNoted = true
    }

    private typealias Stored = (series: Series, keys: [UInt64: ReadingChoice.Key])

    private let handlers: Handlers
    private let caller: Caller
    private let readings: any ReadingStore
    private let notes: any ImportNotes

    init(on handlers: Handlers, for caller: Caller) throws(Problem) {
        guard let imports = handlers.settings.imports else { throw .notFound("this node keeps no notes of imports") }
        (self.handlers, self.caller, readings, notes) = (handlers, caller, imports.readings, imports.notes)
    }

    /// Why the store may still lack readings that the flock accepted more than `waited` microseconds ago.
    static func reasonToWait(_ ledger: FlockLedger, waited: Int64) -> String? {
        if !ledger.missing.isEmpty { return "\(ledger.missing.abridged) must answer first" }
        let isBehind = ledger.sum.pending > 0 && ledger.backlog >= waited || ledger.gone.pending > ledger.gone.orphaned
        return isBehind ? "earlier readings are on their way to the store" : nil
    }

    /// A stopped node may stay away for good, so an import does not wait for its log.
    static func warning(_ ledger: FlockLedger) -> String? {
        guard ledger.sum.orphaned > ledger.sum.lost else { return nil }
        return "A stopped node has readings that are not stored yet. If the file has them too, an undo will delete them"
    }

    func announce(_ part: ImportPart) async throws(Problem) {
        let found = Set(try await stored(part).flatMap(\.keys.keys))
        do { try await notes.open(part.id, span: part.span, found: found) } catch { throw handlers.problem(of: error) }
    }

    func undo(_ part: ImportPart) async throws(Problem) -> Undone {
        let stored = try await stored(part)
        var (done, kept) = (Undone(), Set(stored.flatMap(\.keys.keys)))
        do {
            switch try await notes.note(of: part.id, span: part.span, marks: kept) {
            case .open(let found): kept.formIntersection(found)
            case .unknown(let found): (kept, done.isNoted) = (found, false)
            case .closed: break
            }
            done.kept = kept.count
            for (series, keys) in stored {
                let added = Set(keys.filter { !kept.contains($0.key) }.values)
                guard !added.isEmpty else { continue }
                done.deleted += try await handlers.node.delete(ReadingChoice(series, keys: added), by: caller.name)
            }
            try await notes.close(part.id)
        } catch {
            throw handlers.problem(of: error)
        }
        return done
    }

    /// The part's readings that the store has, by their marks. It skips the devices for which the caller may not send.
    private func stored(_ part: ImportPart) async throws(Problem) -> [Stored] {
        let gate = handlers.sink.gate(of: caller, rating: .nothing)
        var all: [Stored] = []
        for list in part.series where gate.refusal(of: list.series.device, readings: 0) == nil {
            var numbers: [String: Double] = [:]
            for case let word? in Set(list.states ?? []) {
                numbers[word] = gate.place(Sample(series: list.series, state: word)) { _ in false }.value
            }
            do { all.append((list.series, try await stored(list, numbers: numbers))) } catch {
                guard error.code == .unknownSeries else { throw handlers.problem(of: error) }
            }
        }
        return all
    }

    /// Asks the store itself, because a node's history hides struck readings and shows those of a replaced device.
    private func stored(_ list: ImportPart.List, numbers: [String: Double]) async throws(StoreError) -> [UInt64:
        ReadingChoice.Key]
    {
        let (seed, limit) = (ImportPart.seed(of: list.series), HTTPLimits.historyPageMax)
        var (found, wanted, rest) = ([UInt64: ReadingChoice.Key](), Set<UInt64>(), list.times[...])
        var after: HistoryPoint?
        while let from = rest.first, let last = rest.last {
            let page = try await readings.history(
                of: list.series, from: Instant(microseconds: from), to: Instant(microseconds: last + 1),
                after: after?.time.microseconds == from ? after : nil, limit: limit)
            guard let end = page.last else { break }
            if wanted.isEmpty {
                for (index, time) in list.times.enumerated() {
                    let value = list.states?[index].flatMap { numbers[$0] } ?? list.values[index]
                    wanted.insert(ImportPart.mark(time: time, value: value, seed: seed))
                }
            }
            for point in page {
                let mark = ImportPart.mark(time: point.time.microseconds, value: point.value, seed: seed)
                if wanted.contains(mark) { found[mark] = ReadingChoice.Key(time: point.time, value: point.value) }
            }
            (after, rest) = (end, page.count < limit ? [] : rest.drop { $0 < end.time.microseconds })
        }
        return found
    }
}

extension Sample {
    /// A word as `POST /data` takes it under `state`.
    init(series: Series, state: String) {
        self.init(series: series, word: state)
        isDeclaredState = true
    }
}
