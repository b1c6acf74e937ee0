package import Core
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
