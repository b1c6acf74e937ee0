import Telemetry

/// The tags that can name a device, in order of precedence. Names are compared as bytes.
struct DeviceTags: Hashable, Sendable {
    private let names: [String]
    private let nameHash = NameHash(secret: NameHash.processSecret)
    private var ranks = NameTable()

    /// The best of the tags that were offered so far. Of two tags with one name, the later one counts.
    struct Choice<Tag> {
        fileprivate var rank = Int.max
        fileprivate(set) var tag: Tag?

        init() {}
    }

    init(_ names: [String]) {
        self.names = names
        for var name in names { name.withUTF8 { _ = ranks.number(of: .init($0), hash: nameHash(.init($0))) } }
    }

    func offer<Tag>(_ tag: Tag, named name: UnsafeRawBufferPointer, to choice: inout Choice<Tag>) {
        guard let rank = ranks.index(of: name, hash: nameHash(name)), rank <= choice.rank else { return }
        (choice.rank, choice.tag) = (rank, tag)
    }

    /// The name of the tag that names the device.
    func chosen(among tags: [String: String]) -> String? {
        var choice = Choice<String>()
        for name in tags.keys {
            var bytes = name
            bytes.withUTF8 { offer(name, named: .init($0), to: &choice) }
        }
        return choice.tag
    }

    static func == (lhs: DeviceTags, rhs: DeviceTags) -> Bool { lhs.names == rhs.names }
    func hash(into hasher: inout Hasher) { hasher.combine(names) }
}
