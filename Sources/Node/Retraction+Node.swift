import Core
import Distributed
import Pipeline
import Ports
import Telemetry
import Transport

extension Retraction {
    private static let pageMax = 5_000

    /// Takes the listed readings back from their owner, if they are its newest. Delete them afterwards, because after a
    /// crash only the stored readings show what is left to do.
    /// - Parameters:
    ///   - added: The newest reading that stays, of those that the store may still lack.
    ///   - send: Returns false if no owner has taken the retraction.
    /// - Returns: What to delete; nil if the owner was not reached.
    static func takeBack<Failure>(
        _ choice: ReadingChoice, added: Reading? = nil,
        in page: (Series, Instant, Int) async throws(Failure) -> [HistoryPoint], send: (Retraction) async -> Bool
    ) async throws(Failure) -> ReadingChoice? {
        guard let retraction = try await before(deleting: choice, added: added, in: page) else { return choice }
        var choice = choice
        choice.includesLatest = retraction.remaining == nil
        return await send(retraction) ? choice : nil
    }

    /// - Returns: nil for a span, or if a reading that stays follows the listed ones.
    private static func before<Failure>(
        deleting choice: ReadingChoice, added: Reading?,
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
        while from <= through {
            let points = try await page(series, from, pageMax)
            keepNewest(of: points)
            guard points.count == pageMax, let last = points.last else { break }
            from = max(last.time, from.advanced(byMicroseconds: 1))
        }
        if remaining?.time ?? .distantPast < choice.range.lowerBound {
            keepNewest(of: try await ReadingSearch.points(of: series, before: choice.range.lowerBound, in: page))
        }
        return Retraction(of: series, through: through, remaining: remaining)
    }

    /// - Returns: false if no owner has taken it. A node of release 0.3 never will, so nobody waits for that one.
    func send(to scoring: Scoring, or peers: Peers) async -> Bool {
        let call = RetractionCall(self)
        if (try? await scoring.retract(call))?.isTrue == true { return true }
        let answers = await peers.ask(peers.owners, within: Peers.timeout) {
            do { return try await peers.scoring(of: $0).retract(call).isTrue } catch ClusterActorError.unknownCall {
                return true
            }
        }
        return answers.given.contains { $0.answer }
    }
}
