import Alerting
import Messages
import Ports

/// Validates settings that depend on each other.
enum SettingsCheck {
    /// - Parameter given: The explicitly configured settings and their sources.
    static func consistency(of settings: NodeSettings, given: [Setting: String]) throws(SettingsError) {
        if let tls = settings.tls {
            if tls.keyPath.isEmpty { throw SettingsError("--tls-cert needs --tls-key") }
            if tls.certificatePath.isEmpty { throw SettingsError("--tls-key needs --tls-cert") }
        }
        if settings.heartbeat == nil, given[Setting.table.heartbeatEvery] != nil {
            throw SettingsError("--heartbeat-every needs --heartbeat")
        }
        if settings.mqtt == nil {
            let table = Setting.table
            for setting in [table.mqttTopics, table.mqttReaders, table.mqttDivide] where given[setting] != nil {
                throw SettingsError("\(setting.flag) needs --mqtt")
            }
        }
        if settings.store == .sqlite(path: settings.dataDirectory) {
            throw SettingsError(
                "--store and --data-dir name the same path; the store must be a file and --data-dir a folder")
        }
        if settings.diskLimitBytes != nil, case .postgres = settings.store {
            throw SettingsError(
                "\(source(\.diskLimit, given)) limits only the embedded store; on PostgreSQL, use --retention")
        }
        if !settings.http.isLoopback, settings.apiKeys.isEmpty, !settings.isInsecureOpen {
            throw SettingsError(
                "\(source(\.http, given)): \(settings.http) can be reached from other machines, and any "
                    + "client could send or delete readings. Create keys with 'starling keys new' and pass them with "
                    + "--api-keys, listen on 127.0.0.1, or pass --insecure-open on a trusted network")
        }
        if !settings.authProxies.isEmpty, settings.apiKeys.isEmpty {
            throw SettingsError(
                "\(source(\.authProxy, given)) needs --api-keys, or a request without the header could do anything")
        }
        if settings.keyRate != nil, settings.apiKeys.isEmpty {
            throw SettingsError("\(source(\.keyRate, given)) needs --api-keys")
        }
        try receivers(of: settings, given: given)
        try flock(of: settings, given: given)
    }

    private static func receivers(of settings: NodeSettings, given: [Setting: String]) throws(SettingsError) {
        let addresses = settings.webhooks.compactMap { try? ReceiverAddress($0.revealed) }
        for address in addresses {
            if case .mail = address.form, settings.smtp == nil {
                throw SettingsError("\(source(\.webhook, given)): mailto: needs the mail server in --smtp")
            }
            // Deliveries are known by address, so the second entry would never get one.
            guard !addresses.contains(where: { $0.text == address.text && $0.name != address.name }) else {
                throw SettingsError("\(source(\.webhook, given)): \(address) also has another name; list it once")
            }
        }
        let names = addresses.map(\.name)
        let rules = settings.webhookRules.map { AlertRule($0.description, receivers: Set(names)) ?? $0 }
        if let (one, other) = AlertRule.contradiction(in: rules) {
            throw SettingsError(
                "\(source(\.webhookRules, given)): '\(one)' contradicts '\(other)', because a receiver gets only what "
                    + "all its rules admit. Remove one, or join choices with |, as in 'only low|high'")
        }
        if let unknown = rules.compactMap(\.receiver).first(where: { !names.contains($0) }) {
            throw SettingsError(
                "\(source(\.webhookRules, given)): no receiver is called '\(unknown)'; --webhook has "
                    + "\(names.isEmpty ? "none" : names.joined(separator: ", ")). To name one, write \(unknown)=ADDRESS there"
                    + ", or give a receiver of the Set-up page its rules on that page")
        }
    }

    /// `--insecure-open` does not apply here: any host that reaches unauthenticated gossip could take over the cluster.
    private static func flock(of settings: NodeSettings, given: [Setting: String]) throws(SettingsError) {
        let origin = source(\.gossip, given)
        if !settings.gossip.isLoopback, settings.clusterKeys.isEmpty {
            throw SettingsError(
                "\(origin): \(settings.gossip) can be reached from other machines; that needs --cluster-key. "
                    + "Create a key (openssl rand -base64 32) and give it to all nodes, preferably through "
                    + "STARLING_CLUSTER_KEY_FILE, or listen on a loopback address")
        }
        if settings.gossip.isWildcard, settings.advertise == nil {
            throw SettingsError(
                "\(origin): \(settings.gossip) is every address of this machine, but other nodes need a "
                    + "specific one. Set --advertise IP:PORT or STARLING_ADVERTISE (in Kubernetes, the pod's IP), or "
                    + "listen on one address")
        }
    }

    /// Warnings about likely mistakes that may be intended, for example behind a proxy or port forwarding.
    static func doubts(about settings: NodeSettings, given: [Setting: String]) -> [String] {
        var doubts: [String] = []
        if let deleteAfter = settings.deleteAfter, deleteAfter < settings.inactiveAfter {
            doubts.append(
                "\(source(\.deleteAfter, given)): devices would be deleted while they are still shown; it should be "
                    + "longer than --inactive-after")
        }
        for (place, key) in settings.apiKeys.enumerated() where key.isGuessable {
            doubts.append(
                "\(source(\.apiKeys, given)): key \(place + 1) has fewer than \(KeyEntry.plainBytesUsual) characters "
                    + "and can be guessed; 'starling keys new' makes one that cannot")
        }
        if !settings.http.isLoopback, !settings.apiKeys.isEmpty, settings.tls == nil {
            doubts.append(
                "\(source(\.http, given)): keys and readings reach \(settings.http) in clear text; set "
                    + "--tls-cert and --tls-key, or terminate TLS at a proxy")
        }
        guard settings.gossip.isLoopback else {
            if case (.file(let path), .postgres) = (settings.lease, settings.store) {
                doubts.append(
                    "\(source(\.lease, given)): the file \(path) elects one pruner per machine; if nodes run "
                        + "on several machines, give them all the same --lease redis://HOST:PORT")
            }
            return doubts
        }
        if let advertise = settings.advertise, !advertise.isLoopback {
            doubts.append(
                "\(source(\.advertise, given)): other nodes cannot reach \(advertise) while --gossip "
                    + "\(settings.gossip) listens on loopback; set --gossip too")
        }
        if let seed = settings.join.first(where: { $0.isNumeric && !$0.isLoopback }) {
            doubts.append(
                "\(source(\.join, given)): \(seed) cannot be reached from --gossip \(settings.gossip), which is "
                    + "loopback; set --gossip, too")
        }
        return doubts
    }

    /// Names the flag, variable or file key that set a row, or the row's flag if it has its default value.
    private static func source(_ row: KeyPath<SettingTable, Setting>, _ given: [Setting: String]) -> String {
        let setting = Setting.table[keyPath: row]
        return given[setting] ?? setting.flag
    }
}
