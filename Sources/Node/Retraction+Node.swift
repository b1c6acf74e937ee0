import Core
import Distributed
import Pipeline
import Ports
import Telemetry

extension Retraction {
    private static let pageMax = 5_000

    /// What the owner must hear before the listed readings are deleted; nil if a reading that stays follows them.
    /// - Parameter added: The newest reading that stays, of those that the store may still lack.
    static func before<Failure>(
        deleting choice: ReadingChoice, added: Reading? = nil,
        in page: (Series, Instant, Int) async throws(Failure) -> [HistoryPoint]
    ) async throws(Failure) -> Retraction? {
        let (series, through) = (choice.series, choice.range.upperBound.advanced(byMicroseconds: -1))
        guard let keys = choice.keys, added?.time ?? .distantPast < through,
            try await page(series, choice.range.upperBound, 1).isEmpty
        else { return nil }
        var remaining = added.map { ReadingChoice.Key(time: $0.time, value: $0.value) }
        func keepNewest(of points: [HistoryPoint]) {
            let last = points.map { ReadingChoice.Key(time: $0.time, value: $0.value) }.last { !keys.contains($0) }
            if let last, last.time > remaining?.time ?? .distantPast { remaining = last }
        }
        var from = choice.range.lowerBound
        keepNewest(of: try await LateJoin.points(of: series, before: from, in: page))
        while from <= through {
            let points = try await page(series, from, pageMax)
            keepNewest(of: points)
            guard points.count == pageMax, let last = points.last else { break }
            from = max(last.time, from.advanced(byMicroseconds: 1))
        }
        return Retraction(of: series, through: through, remaining: remaining)
    }

    /// - Returns: false if no owner has taken it.
    func send(to scoring: Scoring, or peers: Peers) async -> Bool {
        let call = RetractionCall(self)
        if (try? await scoring.retract(call))?.isTrue == true { return true }
        let answers = await peers.ask(peers.owners, within: Peers.timeout) {
            try await peers.scoring(of: $0).retract(call)
        }
        return answers.given.contains { $0.answer.isTrue }
    }
}
