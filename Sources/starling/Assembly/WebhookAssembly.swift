import Core
import Formats
import Foundation
import Node
import Ports
import Telemetry

/// Builds the webhook targets and the alert filter from the settings.
enum WebhookAssembly {
    /// - Throws: `Failure` if an address cannot be used.
    static func telling(_ settings: NodeSettings, version: String) throws -> AlertSending {
        var sending = AlertSending()
        sending.heartbeat = try settings.heartbeat.map {
            Heartbeat(
                try ReceiverAddress($0.revealed), every: settings.heartbeatEvery, version: version,
                environment: settings.outboundVariables.mapValues(\.revealed))
        }
        guard !settings.webhooks.isEmpty else { return sending }
        let urls = try Self.urls(settings)
        let names = Set(urls.map(\.target.name))
        (sending.filter, sending.poster) = (filter(settings), try poster(urls, settings, version: version))
        sending.rules = settings.webhookRules.map { AlertRule($0.description, receivers: names) ?? $0 }
        sending.publicURL = settings.publicURL
        return sending
    }

    static func poster(_ urls: [WebhookURL], _ settings: NodeSettings, version: String) throws -> WebhookPoster {
        WebhookPoster(
            urls, secret: settings.webhookSecret?.revealed, version: version, mail: try mailServer(settings),
            clock: LocalClock(settings.timeZone), environment: settings.outboundVariables.mapValues(\.revealed))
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
