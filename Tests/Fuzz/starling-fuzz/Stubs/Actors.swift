/// Has the calls that the wire formats name. The real actor depends on the whole node.
package struct Scoring {
    let outlook: (ForecastCall) async throws -> WithFindings<ForecastReply>
    let forecasts: (ForecastCall) async throws -> ForecastReply
    let strays: (WithFindings<PeerAlarms>) async throws -> WithFindings<PeerAlarms>
    let peerAlarms: (PeerAlarms) async throws -> PeerAlarms
}

/// Like `Scoring`, it only lets the wire formats compile.
package struct Overview {
    let health: () async throws -> WithFindings<ReportReply>
    let report: () async throws -> ReportReply
}
