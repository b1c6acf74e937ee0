import Foundation
import Testing
import starling

/// Generates the table at the end of docs/reference/settings.md and checks that the committed page matches it.
@Suite struct SettingsPageTests {
    private static let command = "UPDATE_DOCS=1 swift test --filter SettingsPageTests"
    private static let marker = "<!-- The rest of this page is generated from SettingTable.swift. -->\n"
    private static let header = "\n| Flag | Environment | Default | Description |\n|---|---|---|---|\n"

    private func row(_ setting: Setting) -> String {
        let value = setting.valueName.map { " <\($0)>" } ?? ""
        let cells = [
            "`\(setting.flag)\(value)`", setting.allVariables.map { "`\($0)`" }.joined(separator: ", "),
            setting.defaultNote ?? (setting.defaultValue == "none" ? "none" : "`\(setting.defaultValue)`"),
            setting.help,
        ]
        // A bar ends a cell even within a code span.
        let escaped = cells.map { $0.replacingOccurrences(of: "|", with: "\\|") }
        return "| \(escaped.joined(separator: " | ")) |\n"
    }

    @Test func thePageMatchesTheTable() throws {
        let source: String = #filePath
        let tests = try #require(source.range(of: "/Tests/", options: .backwards))
        let path = "\(source[..<tests.lowerBound])/docs/reference/settings.md"
        let page = try String(contentsOfFile: path, encoding: .utf8)
        let marker = try #require(page.range(of: Self.marker))
        let expected = String(page[..<marker.upperBound]) + Self.header + Setting.all.map(row).joined()
        if ProcessInfo.processInfo.environment["UPDATE_DOCS"] == "1" {
            try expected.write(toFile: path, atomically: true, encoding: .utf8)
        } else if page != expected {
            Issue.record("docs/reference/settings.md is out of date. Regenerate it with: \(Self.command)")
        }
    }
}
