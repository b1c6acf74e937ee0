package import Core
package import Telemetry
import Transport

/// The calls that ask a peer for values with their findings.
extension WithFindings {
    /// Makes the new call, or the released one if the peer knows only that.
    static func asking(_ new: () async throws -> Self, or released: () async throws -> Value) async throws -> Value {
        do { return try await new().value } catch ClusterActorError.unknownCall { return try await released() }
    }
}

extension ForecastReply {
    /// Fetches all pages of an owner's forecasts.
    package static func all(of owner: Scoring) async throws -> [Forecast] {
        var all: [Forecast] = []
        for page in 0..<ForecastCall.pagesMax where all.count == page * countMax {
            let call = ForecastCall(page: page)
            all += try await WithFindings.asking(
                { try await owner.outlook(call) }, or: { try await owner.forecasts(call) }
            )
            .forecasts
        }
        return all
    }
}

extension SeriesConditions {
    /// An owner of 0.3 tells of none.
    package static func of(_ series: [Series], by owner: Scoring) async throws -> SeriesConditions {
        var parts: [SeriesConditions] = []
        for start in stride(from: 0, to: series.count, by: ConditionCall.seriesMax) {
            do {
                let reply = try await owner.conditions(
                    ConditionCall(Array(series[start...].prefix(ConditionCall.seriesMax))))
                parts.append(SeriesConditions(reply.conditions, isWhole: reply.isWhole))
            } catch ClusterActorError.unknownCall { break }
        }
        return SeriesConditions(joining: parts)
    }
}

extension PeerAlarms {
    package func answer(of owner: Scoring) async throws -> PeerAlarms {
        try await WithFindings.asking({ try await owner.strays(.init(self)) }, or: { try await owner.peerAlarms(self) })
    }
}

extension ReportReply {
    package static func of(_ peer: Overview) async throws -> ReportReply {
        try await WithFindings.asking({ try await peer.health() }, or: { try await peer.report() })
    }
}
