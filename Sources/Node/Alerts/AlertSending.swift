package import Alerting
package import Ports
package import Telemetry

/// How and where a node sends alerts while it is the sender.
package struct AlertSending: Sendable {
    package var filter: AlertFilter
    package var limits: AlertLimits
    package var poster: any AlertPoster
    /// The same as `poster`, if its targets have rules and can change.
    package var receivers: Receivers?
    package var live = LiveSettings()
    package var client = SideClient(version: "", environment: [:])
    package var heartbeat: Heartbeat?

    package init(
        filter: AlertFilter = AlertFilter(), limits: AlertLimits = AlertLimits(),
        poster: any AlertPoster = NoOpAlertPoster()
    ) {
        self.filter = filter
        self.limits = limits
        self.poster = poster
    }
}

/// The poster used when no receiver is configured.
package struct NoOpAlertPoster: AlertPoster {
    package init() {}
    package let targets: [AlertTarget] = []
    package func post(_ delivery: AlertDelivery, at time: Instant) async -> PostAnswer {
        .unanswered(reason: "unknown webhook target")
    }
    package func close() async {}
}
