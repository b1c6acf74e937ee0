import Formats
import Telemetry

/// Writes JSON for people to edit: what fits on a line stays on it, and a list of objects has one on each line.
enum JSONLayout {
    private static let columnsMax = 120
    private static let step = "  "

    static func text(of tree: JSONTree) -> String { expanded(tree, indent: "") }

    static func line(of tree: JSONTree) -> String {
        switch tree {
        case .array(let elements): "[" + elements.map(line).joined(separator: ", ") + "]"
        case .object(let members):
            "{" + members.map { "\(line(of: .text($0.key))): \(line(of: $0.value))" }.joined(separator: ", ") + "}"
        default: String(decoding: tree.bytes, as: UTF8.self)
        }
    }

    private static func text(of tree: JSONTree, indent: String) -> String {
        let line = line(of: tree)
        let isList = tree.members.isEmpty && tree.elements.contains { !$0.members.isEmpty }
        return isList || indent.count + TextColumns.count(line) > columnsMax ? expanded(tree, indent: indent) : line
    }

    private static func expanded(_ tree: JSONTree, indent: String) -> String {
        let inner = indent + step
        switch tree {
        case .array(let elements):
            return "[\n" + elements.map { inner + text(of: $0, indent: inner) }.joined(separator: ",\n")
                + "\n\(indent)]"
        case .object(let members):
            let lines = members.map { "\(inner)\(line(of: .text($0.key))): \(text(of: $0.value, indent: inner))" }
            return "{\n" + lines.joined(separator: ",\n") + "\n\(indent)}"
        default: return line(of: tree)
        }
    }
}
