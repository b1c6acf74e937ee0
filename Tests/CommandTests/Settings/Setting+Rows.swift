import starling

/// Short names for the rows that tests use, as in `[.http: "127.0.0.1:1"]`.
extension Setting {
    static let name = table.name
    static let http = table.http
    static let gossip = table.gossip
    static let advertise = table.advertise
    static let join = table.join
    static let store = table.store
    static let lease = table.lease
    static let leaseTTL = table.leaseTTL
    static let dataDirectory = table.dataDirectory
    static let logLimit = table.logLimit
    static let inactiveAfter = table.inactiveAfter
    static let deleteAfter = table.deleteAfter
    static let pruneEvery = table.pruneEvery
    static let retention = table.retention
    static let deviceRate = table.deviceRate
    static let keyRate = table.keyRate
    static let seriesMax = table.seriesMax
    static let deviceTags = table.deviceTags
    static let ignoredTags = table.ignoredTags
    static let timeZone = table.timeZone
    static let webhook = table.webhook
    static let webhookSecret = table.webhookSecret
    static let webhookTypes = table.webhookTypes
    static let webhookPlaces = table.webhookPlaces
    static let webhookDevices = table.webhookDevices
    static let clusterKey = table.clusterKey
    static let apiKeys = table.apiKeys
    static let insecureOpen = table.insecureOpen
    static let tlsCertificate = table.tlsCertificate
    static let tlsKey = table.tlsKey
    static let cors = table.cors
    static let logLevel = table.logLevel
    static let logFormat = table.logFormat
}
