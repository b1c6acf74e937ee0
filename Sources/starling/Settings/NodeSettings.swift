package import Alerting
package import Core
import Formats
import Foundation
package import Logging
package import Ports
package import Telemetry

/// The settings of one node, parsed and checked: plain values, no text left to interpret.
package struct NodeSettings: Hashable, Sendable {
    package enum LogFormat: String, Hashable, Sendable, CaseIterable { case text, json }

    /// Paths of a PEM certificate chain and of its key.
    package struct TLS: Hashable, Sendable {
        package var certificatePath: String
        package var keyPath: String

        package init(certificatePath: String, keyPath: String) {
            self.certificatePath = certificatePath
            self.keyPath = keyPath
        }
    }

    package var name: String
    package var http = HostPort(host: "127.0.0.1", port: 8080)
    package var gossip = HostPort(host: "127.0.0.1", port: 7946)
    /// The address that other nodes use, if it differs from `gossip`. It is configured, or detected when gossip listens
    /// on a wildcard. See `advertised`.
    package var advertise: HostPort?
    package var join: [HostPort] = []
    package var store = StoreAddress.sqlite(path: "./data/starling.db")
    package var lease = LeaseAddress.file(path: "./data/pruner.lease")
    package var leaseTTL = Duration.seconds(3)
    package var dataDirectory: String
    package var logLimitBytes: Int64 = 1 << 30
    package var copies = CopyPolicy.auto
    package var zone: String?
    /// Nil lets the advertised address stand for the machine.
    package var machine: String?
    package var backupDirectory: String?
    package var inactiveAfter = Duration.seconds(60)
    /// Nil retires no device.
    package var retireAfter: Duration? = .seconds(7 * 86_400)
    /// Nil keeps every device.
    package var deleteAfter: Duration?
    package var pruneEvery = Duration.seconds(60)
    /// Nil keeps every reading.
    package var retention: Duration?
    /// Nil lets the embedded store grow.
    package var diskLimitBytes: Int64?
    /// The interval of automatic retraining. Nil disables it.
    package var trainEvery: Duration? = .seconds(86_400)
    /// Readings per second for each device. Nil means unlimited.
    package var deviceRate: Double?
    /// Readings per second for each key. Nil means unlimited.
    package var keyRate: Double?
    /// Maximum number of series in the cluster. Nil means unlimited.
    package var seriesMax: Int? = 200_000
    package var deviceTags = TagRules.defaultDeviceTags
    package var ignoredTags = TagRules.defaultIgnoredTags
    package var namedTags = TagRules.defaultNamedTags
    /// The broker's address, which may hold a password.
    package var mqtt: Secret?
    package var mqttTopics = ["presets"]
    package var mqttReaders = 1
    package var dividesMQTTTopics = false
    package var publishesMQTTAlarms = true
    /// The file of the register map.
    package var modbusPath: String?
    /// The time zone of the devices' daily and weekly patterns.
    package var timeZone = NamedTimeZone.ofMachine
    package var language: Language?
    /// The time after which a steady low-priority alarm is accepted as the new normal. Nil means never.
    package var acceptAfter: Duration? = .seconds(7 * 86_400)
    /// The receivers of alerts. Each address may contain a password or be a secret itself.
    package var webhooks: [Secret] = []
    package var webhookSecret: Secret?
    /// The variables that name a proxy or authorities for webhooks. A settings file of variables may set them too.
    package var outboundVariables: [String: Secret] = [:]
    /// Patterns of the metrics and devices for which alerts are sent.
    package var webhookTypes = ["*"]
    package var webhookDevices = ["*"]
    package var webhookPlaces: [String] = []
    package var webhookAfter = PriorityDelays()
    package var webhookRules: [AlertRule] = []
    /// The mail server's address, which may hold a password.
    package var smtp: Secret?
    /// The dashboard's address in links, without a slash at its end.
    package var publicURL: String?
    /// The address of a dead man's switch, which is a secret.
    package var heartbeat: Secret?
    package var heartbeatEvery = Duration.seconds(60)
    /// Base64 of 32 bytes each. The first encrypts and all decrypt. If empty, traffic is unencrypted and loopback-only.
    package var clusterKeys: [Secret] = []
    package var apiKeys: [KeyEntry] = []
    /// The file of API keys to watch for changes, or nil if they came from another source.
    package var apiKeysPath: String?
    package var isInsecureOpen = false
    package var tls: TLS?
    package var cors: [String] = []
    package var authProxies: [String] = []
    package var authHeader = "X-WEBAUTH-USER"
    package var logLevel = Logger.Level.info
    package var logFormat = LogFormat.text

    /// The defaults of a node called `name`.
    package init(name: String) {
        self.name = name
        dataDirectory = "./data/" + name
    }
}

extension NodeSettings {
    /// The gossip address that other nodes use. Port 0 is replaced with the port that gossip was bound to. The host may
    /// still be a name, which the caller must resolve because member addresses are IPs.
    package func advertised(gossipPort: Int) -> HostPort {
        let address = advertiseOrGossip
        return HostPort(host: address.host, port: address.port == 0 ? gossipPort : address.port)
    }

    /// The HTTP address to publish. A wildcard host is replaced with the advertised host.
    package func advertisedHTTP(host: String, httpPort: Int) -> HostPort {
        HostPort(host: http.isWildcard ? host : http.host, port: http.port == 0 ? httpPort : http.port)
    }

    /// Flags and values for the log, in the order of `Setting`, secrets as stars.
    package var printed: [(flag: String, value: String)] {
        Setting.all.map { ($0.flag, $0.text(self)) }
    }
}

/// Accessors for the rows of `SettingTable` that do not map directly to a stored property.
extension NodeSettings {
    var advertiseOrGossip: HostPort {
        get { advertise ?? gossip }
        set { advertise = newValue }
    }

    /// Setting one of the two TLS paths leaves the other empty. `SettingsCheck` rejects an incomplete pair.
    var tlsCertificatePath: String? {
        get { tls?.certificatePath }
        set { tls = newValue.map { TLS(certificatePath: $0, keyPath: tlsKeyPath ?? "") } }
    }

    var tlsKeyPath: String? {
        get { tls?.keyPath }
        set { tls = newValue.map { TLS(certificatePath: tlsCertificatePath ?? "", keyPath: $0) } }
    }
}
