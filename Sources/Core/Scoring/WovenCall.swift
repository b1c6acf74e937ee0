package import Ports
package import Telemetry

/// A call as its owner scores it. Each derived reading follows the row of its operands.
package struct WovenCall: Sendable {
    package private(set) var call: ScoreCall
    private let original: ScoreCall
    let made: Derivation

    /// Score `call` in place of the original, and pass the answer to `DerivedQueue.settle`.
    /// - Parameter newest: What the owner knows of a series.
    package init(
        _ original: ScoreCall, _ names: NameCatalogue, stored: StoredOperands, leading: inout LeadingOperands,
        newest: (Series) -> SeriesState?
    ) {
        (call, self.original) = (original, original)
        made = Derivation(original, names, stored: stored, leading: &leading, newest: newest)
        // The results of a formula come in a call only if they were derived from the store.
        let hasFormula = original.series.map { names.formulas[$0.device]?[$0.metric] != nil }
        let rederived = Set((0..<original.count).lazy.filter { hasFormula[Int(original.seriesIndices[$0])] })
        call.replacements = rederived
        guard !made.results.isEmpty else { return }
        call = ScoreCall(origin: original.origin, writer: original.writer, number: original.number)
        call.reserve(original.count + made.results.count)
        _ = call.add(series: original.series)
        call.derivedFrom = UInt32(original.series.count)
        var numbers: [Series: UInt32] = [:]
        var waiting = made.results.sorted { $0.after < $1.after }[...]
        for part in original.parts {
            call.note(moves: original.moves(of: part.slot), of: part.slot)
            for index in part.readings {
                append(original[index], as: original.seriesIndices[index], at: index, in: part.slot)
                if original.isHistory(index) { call.markAsHistory(call.count - 1) }
                if rederived.contains(index) { call.replacements.insert(call.count - 1) }
                while let next = waiting.first, next.after <= index, endsRow(index, in: part) {
                    let number = numbers[next.reading.series] ?? call.add(series: [next.reading.series])
                    numbers[next.reading.series] = number
                    append(next.reading, as: number, at: index, in: part.slot)
                    if next.isHistory { call.markAsHistory(call.count - 1) }
                    if next.isReplacement { call.replacements.insert(call.count - 1) }
                    waiting.removeFirst()
                }
            }
        }
    }

    /// A derived reading shares the receipt and the position of the reading before it, so a slot knows a retry.
    private mutating func append(_ reading: Reading, as series: UInt32, at index: Int, in slot: Slot) {
        call.append(
            slot: slot, series: series, time: reading.time, value: reading.value,
            receivedAt: original.receivedAt[index], position: original.positions[index])
    }

    private func endsRow(_ index: Int, in part: ScoreCall.Part) -> Bool {
        index + 1 == part.readings.upperBound || !original.mayShareRow(index, index + 1)
            || original[index + 1].series.device != original[index].series.device
    }

    /// Turns the answer to `call` into that to `original`. A slot that has moved leaves its formulas to its new owner.
    /// - Parameter derived: Takes the index in `call` and the verdict of each derived reading.
    func unweave(_ answer: ScoreAnswer, derived: (Int, Verdict) -> Void) -> ScoreAnswer {
        guard !made.results.isEmpty else { return answer }
        var verdicts = VerdictBatch()
        for (index, place) in zip(answer.indices(in: call), 0..<answer.verdicts.count) {
            if call.isDerived(index) {
                derived(index, answer.verdicts[place])
            } else {
                verdicts.append(answer.verdicts[place])
            }
        }
        return ScoreAnswer(verdicts: verdicts, moved: answer.moved)
    }
}

extension ScoreAnswer {
    /// The indices of the call's readings that the verdicts belong to.
    func indices(in call: ScoreCall) -> [Int] {
        let moved = Set(moved.map(\.slot))
        return call.parts.filter { !moved.contains($0.slot) }.flatMap(\.readings)
    }
}
