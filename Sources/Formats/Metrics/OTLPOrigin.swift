/// The device that the attributes of an OTLP resource name, and what tells that resource from the device's others.
struct OTLPOrigin {
    /// `service.instance.id` comes last, because SDKs make a new one at each start.
    private static let deviceAttributes = [
        "device.id", "host.name", "k8s.pod.name", "service.name", "service.instance.id",
    ]
    private static let partAttributes = ["container.name", "k8s.container.name", "process.executable.name"]
    /// The Collector's Prometheus receiver sets one of these, and puts the scraped target into `service.instance.id`.
    private static let scrapeAttributes = ["server.address", "net.host.name", "server.port", "net.host.port"]

    let device: String
    let tags: [SeriesTag]
    /// The device under which release 0.2 stored the resource's series, without `tags`; nil if nothing differs.
    let former: String?

    init(_ attributes: [String: String]) {
        let key = Self.deviceAttributes.first { attributes[$0] != nil }
        let named = key.flatMap { attributes[$0] } ?? "otlp"
        let target = attributes["service.instance.id"]
        let isScraped = Self.scrapeAttributes.contains { attributes[$0] != nil } || target?.contains(":") == true
        device = (key == "service.name" && isScraped ? target : nil) ?? named
        tags = Self.partAttributes.compactMap { name in attributes[name].map { SeriesTag(name: name, value: $0) } }
        former = device == named && tags.isEmpty ? nil : named
    }
}

/// Writes the UCUM units of OTLP as people do.
enum OTLPUnit {
    private static let words = [
        "Cel": "°C", "[degF]": "°F", "By": "B", "By/s": "B/s", "KiBy": "KiB", "MiBy": "MiB", "GiBy": "GiB", "us": "µs",
    ]

    /// - Returns: nil for a ratio, and for a count such as `{request}`.
    static func shown(_ unit: String) -> String? {
        unit.isEmpty || unit == "1" || unit.first == "{" ? nil : words[unit] ?? unit
    }
}
