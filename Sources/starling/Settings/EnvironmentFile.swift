/// A settings file of `NAME=value` lines: the common part of what systemd's `EnvironmentFile=` reads (systemd.exec(5)).
package enum EnvironmentFile {
    /// Where the Debian package keeps its node's settings.
    package static let installed = "/etc/starling/starling.env"
    package static let ending = ".env"

    /// The last line of a name wins. Lines that start with `#` or `;` are comments.
    package static func parse(_ bytes: [UInt8], path: String) throws(SettingsError) -> [String: String] {
        guard var text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
            throw SettingsError("\(path) is not UTF-8 text; save it in that encoding")
        }
        // systemd would take the mark as part of the first name, and ignore that setting.
        let hasMark = text.unicodeScalars.first == "\u{FEFF}"
        if hasMark { text.unicodeScalars.removeFirst() }
        var values: [String: String] = [:]
        let lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
        for (index, whole) in lines.enumerated() {
            let line = trimmed(whole)
            guard let first = line.first, first != "#", first != ";" else { continue }
            if hasMark, index == 0 { throw SettingsError("\(path) starts with a byte order mark; save it without one") }
            let name = trimmed(line.prefix { $0 != "=" })
            guard let sign = line.firstIndex(of: "="), !name.isEmpty,
                name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }),
                let value = unquoted(trimmed(line[sign...].dropFirst()))
            else {
                // The line is not shown, because it may hold a password.
                throw SettingsError("line \(index + 1) of \(path) must be NAME=value, NAME='value' or only a # comment")
            }
            values[String(name)] = value
        }
        return values
    }

    /// A setting in the environment hides every spelling of it in the file, such as its `…_FILE` form.
    package static func merge(_ file: [String: String], below environment: [String: String]) -> [String: String] {
        let given = environment.filter { !$0.value.isEmpty }
        let hidden = Set(Setting.all.map(\.allVariables).filter { $0.contains { given[$0] != nil } }.joined())
        return file.filter { !hidden.contains($0.key) }.merging(given) { _, own in own }
    }

    /// The file's text with these values. Each replaces the line that sets its name, or else follows the last line.
    package static func text(_ text: String, setting values: [String: String]) -> String {
        var left = values
        var lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).compactMap {
            line -> String? in
            let name = String(trimmed(line.prefix { $0 != "=" }))
            guard values[name] != nil else { return String(line) }
            return left.removeValue(forKey: name).map { "\(name)=\(quoted($0))" }
        }
        if lines.last == "" { lines.removeLast() }
        if !left.isEmpty { lines += ["", "# --- Written by 'starling setup'."] }
        return (lines + left.sorted(by: <).map { "\($0)=\(quoted($1))" }).joined(separator: "\n") + "\n"
    }

    /// A value as this file and a shell both read it.
    package static func quoted(_ value: String) -> String {
        if value.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_-.,:/@+=%".contains($0)) }) {
            return value
        }
        guard value.contains("'") else { return "'\(value)'" }
        return "\"" + value.map { escaped.contains($0) ? "\\\($0)" : "\($0)" }.joined() + "\""
    }

    /// The characters that a backslash protects between double quotes.
    private static let escaped = "\"\\`$"

    private static func unquoted(_ text: Substring) -> String? {
        let quote = text.first.flatMap { $0 == "'" || $0 == "\"" ? $0 : nil }
        var rest = quote == nil ? text : text.dropFirst()
        // systemd has no comments after a value, and would take one as a part of it.
        guard quote != nil || !(text.contains(" #") || text.contains("\t#")) else { return nil }
        var value = ""
        while let character = rest.popFirst() {
            if character == quote { return rest.isEmpty ? value : nil }
            guard character == "\\", quote != "'" else {
                value.append(character)
                continue
            }
            guard let next = rest.popFirst() else { return nil }
            if quote != nil, !escaped.contains(next) { value.append(character) }
            value.append(next)
        }
        return quote == nil ? value : nil
    }

    private static func trimmed(_ text: Substring) -> Substring {
        var text = text.drop { $0 == " " || $0 == "\t" }
        while text.last == " " || text.last == "\t" { text.removeLast() }
        return text
    }
}
