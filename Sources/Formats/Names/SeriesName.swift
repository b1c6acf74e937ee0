package import Telemetry

/// Forms the names `FAMILY[INSTANCE]` for every protocol. Stored series bear these names, so the rules must never change.
package enum SeriesName {
    /// The text between the brackets, which tells the series of one family on one device apart.
    package struct Instance: Sendable {
        fileprivate let text: String
        /// Computed once, because all fields of a line share one instance, which may be long.
        fileprivate let hash: String

        /// An empty text gives a name without brackets.
        package init(_ text: String) {
            self.text = text
            hash = SeriesName.hash(text)
        }

        /// Lists the tags' values, sorted by the bytes of the tags' names. Some tags keep their names.
        package init(tags: [SeriesTag], namedTags: [String] = TagRules.defaultNamedTags) {
            let sorted = tags.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
            self.init(
                sorted.map { $0.keepsName(namedTags: namedTags) ? "\($0.name)=\($0.value)" : $0.value }.joined(
                    separator: ","))
        }
    }

    /// A `~` and 16 hexadecimal digits.
    private static let hashBytes = 17
    private static let bracketBytes = 2

    /// A name beyond `Metric.utf8CountMax` loses the end of its instance first, so that it stays in its family. A part
    /// that is cut ends with a hash of its whole text.
    /// - Returns: nil if the family is empty or the name contains a control character.
    package static func metric(family: String, instance: Instance) -> Metric? {
        guard !family.isEmpty else { return nil }
        guard !instance.text.isEmpty else { return Metric(cut(family, to: Metric.utf8CountMax, hash: hash(family))) }
        let room = Metric.utf8CountMax - bracketBytes
        let fits = family.utf8.count + instance.text.utf8.count <= room
        let head = fits ? family : cut(family, to: room - hashBytes, hash: hash(family))
        return Metric("\(head)[\(cut(instance.text, to: room - head.utf8.count, hash: instance.hash))]")
    }

    private static func cut(_ text: String, to bytesMax: Int, hash: @autoclosure () -> String) -> String {
        text.utf8.count <= bytesMax ? text : prefix(text, bytesMax: bytesMax - hashBytes) + hash()
    }

    private static func hash(_ text: String) -> String {
        var hash = FNV1a()
        hash.combine(text.utf8)
        return "~" + hash.text
    }

    /// Cuts between Unicode scalars. The bounds of characters would depend on the version of Unicode.
    private static func prefix(_ text: String, bytesMax: Int) -> String {
        let bytes = text.utf8
        guard bytes.count > bytesMax else { return text }
        var end = bytes.index(bytes.startIndex, offsetBy: bytesMax)
        while UTF8.isContinuation(bytes[end]) { end = bytes.index(before: end) }
        return String(decoding: bytes[..<end], as: UTF8.self)
    }
}
