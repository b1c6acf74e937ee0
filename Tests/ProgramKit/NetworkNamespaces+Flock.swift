import Harness

extension NetworkNamespaces {
    /// A 32-byte key, as from `openssl rand -base64 32`. Beyond loopback, gossip and peer traffic are encrypted.
    static let clusterKey = "c3RhcmxpbmctdGVzdC1rZXktb2YtMzItYnl0ZXMhISE="

    /// A flock with one node on each of the first `count` hosts.
    func flock(in folder: TemporaryFolder, count: Int) throws -> FlockProcess {
        try FlockProcess(
            networks: Array(places.prefix(count)), folder: folder,
            moreArguments: ["--cluster-key", Self.clusterKey, "--insecure-open"])
    }
}
