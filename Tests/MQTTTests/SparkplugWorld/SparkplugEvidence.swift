/// Knows what a device's next birth shows about the readings before it. A place counts the messages that have arrived.
struct SparkplugEvidence {
    private var arrived: [SimulatedEdge.Sent] = []
    /// The places at which a reader has returned, and those that a crash has wiped from its memory.
    private var returns: [Int] = []
    private var forgotten: [Range<Int>] = []
    private var saved = 0

    var place: Int { arrived.count }

    mutating func note(_ message: SimulatedEdge.Sent) { arrived.append(message) }
    mutating func noteReturn() { returns.append(place) }
    mutating func noteSave() { saved = place }
    mutating func noteLostState() { forgotten.append(saved..<place) }

    private func isForgotten(_ place: Int) -> Bool { forgotten.contains { $0.contains(place) } }

    /// What the births around a reading show; nil unless both have been read and a reader has returned between them.
    /// - Parameters:
    ///   - stored: The values that the reader has stored.
    ///   - start: The place before which data does not count.
    func around(_ place: Int, of series: String, stored: Set<Int>, since start: Int = 0) -> (
        movesAliases: Bool, changesValue: Bool
    )? {
        let own = arrived.indices.filter { series.hasPrefix(arrived[$0].device + " ") && !isForgotten($0) }
        let births = own.filter { arrived[$0].isBirth && arrived[$0].values.contains(where: stored.contains) }
        guard let before = births.last(where: { $0 < place }), let after = births.first(where: { $0 >= place }),
            let back = returns.first(where: { $0 > before && $0 <= place })
        else { return nil }
        let data = own.filter { $0 >= max(back, start) && $0 < after }
        let (old, new) = (arrived[before].aliases, arrived[after].aliases)
        let isReplaced = data.contains { index in
            arrived[index].aliases.contains { old[series] == $0.value }
        }
        // Each birth has new values.
        return (old != new && data.contains { arrived[$0].values.contains(where: stored.contains) }, !isReplaced)
    }
}
