import Alerting
import Foundation
import Messages
import Node
import Pipeline
import Ports
import Telemetry

/// Builds the webhook targets and the alert filter from the settings.
enum WebhookAssembly {
    static func telling(_ settings: NodeSettings, to receivers: Receivers, version: String) throws -> AlertSending {
        var sending = AlertSending(filter: filter(settings), poster: receivers)
        sending.receivers = receivers
        (sending.publicURL, sending.language) = (settings.publicURL, settings.language)
        sending.heartbeat = try settings.heartbeat.map {
            Heartbeat(
                try ReceiverAddress($0.revealed), every: settings.heartbeatEvery, version: version,
                environment: settings.outboundVariables.mapValues(\.revealed))
        }
        return sending
    }

    /// - Throws: `Failure` if an address cannot be used.
    static func receivers(_ settings: NodeSettings, version: String, spent: QuotaFile = QuotaFile()) throws -> Receivers
    {
        let (urls, mail, clock) = (try urls(settings), try mailServer(settings), LocalClock(settings.timeZone))
        let names = Set(urls.map(\.target.name))
        var fixed = Receivers.Fixed(
            urls: urls, rules: settings.webhookRules.map { AlertRule($0.description, receivers: names) ?? $0 })
        (fixed.hasMailServer, fixed.node, fixed.publicURL) = (mail != nil, settings.name, settings.publicURL)
        fixed.language = settings.language
        return Receivers(fixed) { urls in
            WebhookPoster(
                urls, secret: settings.webhookSecret?.revealed, version: version, mail: mail, clock: clock,
                language: settings.language, spent: spent,
                environment: settings.outboundVariables.mapValues(\.revealed))
        }
    }

    static func mailServer(_ settings: NodeSettings) throws -> MailServer? {
        let server = try settings.smtp.map { try MailServer($0.revealed) }
        if let path = server?.authoritiesPath, !FileManager.default.isReadableFile(atPath: path) {
            throw Failure("--smtp: sslrootcert: \(path) cannot be read; name a PEM file of the server's authority")
        }
        return server
    }

    /// Which alerts are sent.
    static func filter(_ settings: NodeSettings) -> AlertFilter {
        var filter = AlertFilter(
            types: settings.webhookTypes.map { GlobPattern($0) },
            devices: settings.webhookDevices.map { GlobPattern($0) })
        filter.places = settings.webhookPlaces.map(Place.init)
        for priority in AlarmPriority.allCases {
            filter.after[priority] = settings.webhookAfter.delays[priority.name]?.microseconds
        }
        return filter
    }

    static func urls(_ settings: NodeSettings) throws -> [WebhookURL] {
        try settings.webhooks.map { text in
            guard let url = WebhookURL(text.revealed) else {
                throw Failure("--webhook: a URL is not valid; expected http://… or https://… with a host")
            }
            return url
        }
    }
}
