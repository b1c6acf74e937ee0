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
        /// Whether the part was announced. Otherwise the undo deletes only readings that cannot be live.
        var isNoted = true
        /// Why the undo may have to be repeated.
        var warning: String?
    }

    private struct Stored {
        let series: Series
        let readings: [ReadingChoice.Key]
        /// The marks of the part's readings, with each number that a word may get.
        let marks: Set<UInt64>
        var keys: [UInt64: ReadingChoice.Key] = [:]
        var isWhole = false
    }

    private let handlers: Handlers
    private let caller: Caller
    private let readings: any ReadingStore
    private let notes: any ImportNotes

    init(on handlers: Handlers, for caller: Caller) throws(Problem) {
        guard let imports = handlers.settings.imports else { throw .notFound("this node keeps no notes of imports") }
        (self.handlers, self.caller, readings, notes) = (handlers, caller, imports.readings, imports.notes)
    }

    /// The flock's ledger, once the store has the readings that were accepted more than `waited` microseconds ago.
    /// - Throws: `storeUnavailable` until then.
    func ledger(waited: Int64) async throws(Problem) -> FlockLedger {
        let calm: Int64
        do { calm = try await handlers.settings.witness?.calmFor() ?? .max } catch { throw handlers.problem(of: error) }
        let ledger = await handlers.node.status.ledgerOfFlock()
        guard let reason = Self.reasonToWait(ledger, waited: min(waited, calm)) else { return ledger }
        throw .retryLater(.storeUnavailable, reason, seconds: HTTPLimits.retryAfterSeconds)
    }

    static func reasonToWait(_ ledger: FlockLedger, waited: Int64) -> String? {
        if !ledger.missing.isEmpty { return "\(ledger.missing.abridged) must answer first" }
        let isBehind = ledger.sum.pending > 0 && ledger.backlog >= waited || ledger.gone.pending > ledger.gone.orphaned
        return isBehind || waited < 0 ? "earlier readings are on their way to the store" : nil
    }

    /// A stopped node may stay away for good, so an import does not wait for its log.
    static func warning(_ ledger: FlockLedger) -> String? {
        guard ledger.gone.orphaned > ledger.gone.lost else { return nil }
        return "A stopped node has readings that are not stored yet. If the file has them too, an undo will delete them"
    }

    func announce(_ part: ImportPart) async throws(Problem) {
        let stored = try await stored(part)
        let roles = handlers.node.names.roles
        let coming = stored.filter { roles.role(of: $0.series) != .dropped }
        let missing = Dictionary(coming.map { ($0.series, $0.marks.subtracting($0.keys.keys)) }) { $0.union($1) }
        var row = ImportRow(id: newID(), part: part.id, span: part.span)
        row.series = Set(part.series.map { ImportPart.seed(of: $0.series) })
        do {
            let claimed = try await notes.claim(missing, for: row) { Self.marks(of: coming, erasedBy: $0) }
            row.found = claimed.union(stored.flatMap(\.keys.keys))
            try await put(row)
        } catch {
            throw handlers.problem(of: error)
        }
    }

    func undo(_ part: ImportPart, _ ledger: FlockLedger) async throws(Problem) -> Undone {
        let stored = try await stored(part)
        var done = Undone()
        do {
            let hashes = Dictionary(stored.map { ($0.series, ImportPart.seed(of: $0.series)) }) { first, _ in first }
            let known = try await notes.note(of: part.id, span: part.span, series: hashes)
            let (heirs, shared) = try await heirs(of: stored, known, within: part.span)
            for one in stored {
                let added = Self.added(of: one, known).subtracting(one.keys.filter { shared.contains($0.key) }.values)
                done.kept += one.keys.count - added.count
                guard !added.isEmpty else { continue }
                done.deleted += try await handlers.node.records.delete(
                    ReadingChoice(one.series, keys: added), by: caller.name)
            }
            switch known {
            case .unknown: done.isNoted = false
            case .open where Self.warning(ledger) != nil && stored.count(where: \.isWhole) < part.series.count:
                done.warning = "a stopped node may hold more readings of this import, so start that node"
            case .open:
                // In the other order, a repeat after a crash would delete the shared readings.
                try await put(ImportRow(id: 0, part: part.id, span: part.span))
                for heir in heirs { try await put(heir) }
            case .closed: break
            }
        } catch .ownerAway {
            throw .retryLater(
                .overloaded, "\(StoreError.ownerAway.message): repeat the undo later",
                seconds: HTTPLimits.retryAfterSeconds)
        } catch {
            throw handlers.problem(of: error)
        }
        return done
    }

    /// Each reading that the part added and other imports found passes to one of them, as if that had added it.
    /// - Returns: Their new rows, and the marks of those readings.
    private func heirs(of stored: [Stored], _ note: ImportNote, within span: ClosedRange<Instant>)
        async throws(StoreError) -> ([ImportRow], Set<UInt64>)
    {
        guard case .open(let found) = note else { return ([], []) }
        let added = Set(stored.flatMap(\.marks)).subtracting(found)
        var (heirs, rest) = ([ImportRow](), added)
        for var row in try await notes.rows(finding: added, within: span) where !row.found.isDisjoint(with: rest) {
            (row.found, rest) = (row.found.subtracting(rest), rest.subtracting(row.found))
            heirs.append(row)
        }
        return (heirs, added.subtracting(rest))
    }

    private static func added(of stored: Stored, _ note: ImportNote) -> Set<ReadingChoice.Key> {
        switch note {
        case .open(let found): return Set(stored.keys.filter { !found.contains($0.key) }.values)
        case .closed: return []
        case .unknown(let firstHeard):
            // An import leaves all its readings, and one that was old when its device first reported never came live.
            guard stored.isWhole, let heard = firstHeard[stored.series] else { return [] }
            return Set(stored.keys.values.filter { heard.microseconds(since: $0.time) > ReadingBatch.historyAge })
        }
    }

    private func newID() -> Deed.ID { Deed.id(at: handlers.node.receiptTime(), salt: .random(in: 0 ... .max)) }

    /// Writes the row as a new version.
    private func put(_ row: ImportRow) async throws(StoreError) {
        var row = row
        row.id = newID()
        row = try await notes.put(row)
        await handlers.settings.witness?.keep(.note(row))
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
            let placed = Self.readings(of: list) { numbers[$0] }
            let coded = numbers.isEmpty ? [] : Self.readings(of: list, StateWord.code)
            let wanted = Self.marks(of: placed, in: list.series)
            var one = Stored(
                series: list.series, readings: placed + coded,
                marks: wanted.union(Self.marks(of: coded, in: list.series)))
            do { one.keys = try await keys(in: list, among: wanted) } catch {
                guard error.code == .unknownSeries else { throw handlers.problem(of: error) }
            }
            one.isWhole = one.keys.count == wanted.count
            all.append(one)
        }
        return all
    }

    private static func marks(of stored: [Stored], erasedBy choice: ReadingChoice) -> Set<UInt64> {
        let own = stored.filter { $0.series == choice.series }.flatMap(\.readings)
        return marks(of: own.filter { choice.keys?.contains($0) ?? choice.range.contains($0.time) }, in: choice.series)
    }

    private static func marks(of readings: [ReadingChoice.Key], in series: Series) -> Set<UInt64> {
        let seed = ImportPart.seed(of: series)
        return Set(readings.map { ImportPart.mark(time: $0.time.microseconds, value: $0.value, seed: seed) })
    }

    private static func readings(of list: ImportPart.List, _ number: (String) -> Double?) -> [ReadingChoice.Key] {
        list.times.indices.map {
            ReadingChoice.Key(
                time: Instant(microseconds: list.times[$0]), value: list.states?[$0].flatMap(number) ?? list.values[$0])
        }
    }

    /// Asks the store itself, because a node's history hides struck readings and shows those of a replaced device.
    private func keys(in list: ImportPart.List, among wanted: Set<UInt64>) async throws(StoreError) -> [UInt64:
        ReadingChoice.Key]
    {
        let (seed, limit) = (ImportPart.seed(of: list.series), HTTPLimits.historyPageMax)
        var (found, rest) = ([UInt64: ReadingChoice.Key](), list.times[...])
        var after: HistoryPoint?
        while let from = rest.first, let last = rest.last {
            let page = try await readings.history(
                of: list.series, from: Instant(microseconds: from), to: Instant(microseconds: last + 1),
                after: after?.time.microseconds == from ? after : nil, limit: limit)
            guard let end = page.last else { break }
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
