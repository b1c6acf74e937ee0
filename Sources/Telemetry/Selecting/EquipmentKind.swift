/// What a piece of equipment is, such as `freezer`. Letter case and the spaces between words do not count.
package struct EquipmentKind: Hashable, Sendable {
    let key: String

    package init(_ text: String) {
        key = text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}
