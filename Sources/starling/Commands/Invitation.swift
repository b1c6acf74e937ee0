import Lease
import Store

/// The settings with which a node on another machine joins this node's flock.
package enum Invitation {
    /// Settings that describe one machine. API keys are among them, because each node reloads its own file.
    private static let local: Set<Setting> = {
        let table = Setting.table
        return [
            table.name, table.http, table.gossip, table.advertise, table.join, table.dataDirectory, table.logLimit,
            table.zone, table.machine,
            table.apiKeys, table.keyRate, table.insecureOpen, table.tlsCertificate, table.tlsKey, table.logLevel,
            table.logFormat,
        ]
    }()

    /// What the operator must change on this node first. Empty if other machines can join.
    package static func obstacles(_ settings: NodeSettings) -> [String] {
        var obstacles: [String] = []
        if settings.advertiseOrGossip.isLoopback {
            obstacles.append("STARLING_GOSSIP=0.0.0.0:\(settings.gossip.port), because it listens on loopback only")
        }
        if settings.clusterKeys.isEmpty {
            obstacles.append("STARLING_CLUSTER_KEY to the output of 'openssl rand -base64 32'")
        }
        if !isShared(settings.store) {
            obstacles.append("STARLING_STORE=postgres://…, at an address that other machines reach")
        }
        if !isShared(settings.lease) {
            obstacles.append("STARLING_LEASE=redis://…, at an address that other machines reach")
        }
        return obstacles
    }

    /// - Parameter given: The settings that this node was given, as text.
    /// - Returns: `NAME=value`, quoted for a shell and for a settings file.
    package static func assignments(_ settings: NodeSettings, given: [Setting: String]) -> [String] {
        var texts = given.filter { !local.contains($0.key) }
        let first = settings.advertiseOrGossip
        texts[Setting.table.gossip] = "\(first.host.contains(":") ? "[::]" : "0.0.0.0"):\(first.port)"
        texts[Setting.table.join] = ([first] + settings.join.filter { $0 != first }).map { "\($0)" }
            .joined(separator: ",")
        return Setting.all.compactMap { setting in
            texts[setting].map {
                // A list that came from a file has one entry a line.
                let line = $0.split(whereSeparator: \.isNewline).joined(separator: ",")
                return "\(setting.environment[0])=\(EnvironmentFile.quoted(line))"
            }
        }
    }

    private static func isShared(_ store: StoreAddress) -> Bool {
        guard case .postgres(let url) = store, let parsed = try? PostgresURL(url.revealed) else { return false }
        return parsed.hosts.allSatisfy(isRemote)
    }

    private static func isShared(_ lease: LeaseAddress) -> Bool {
        guard case .redis(let url) = lease, let parsed = try? RedisURL(url.revealed) else { return false }
        return isRemote(parsed.host)
    }

    /// An empty host and a path both mean a Unix socket.
    private static func isRemote(_ host: String) -> Bool {
        !host.isEmpty && !host.hasPrefix("/") && !HostPort(host: host, port: 0).isLoopback
    }
}
