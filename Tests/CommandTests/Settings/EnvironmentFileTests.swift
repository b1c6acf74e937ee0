import Testing
import starling

@Suite struct EnvironmentFileTests {
    private func parse(_ text: String) throws -> [String: String] {
        try EnvironmentFile.parse(Array(text.utf8), path: "a.env")
    }

    @Test func linesAreReadAsSystemdReadsThem() throws {
        let text = """
            # comment
            ; comment

            A=first
              A = night: only high \t\r
            B='$x "y" \\n'
            C="a\\"b\\$c\\d"
            D=a\\ b#c=d
            E=
            """
        #expect(
            try parse(text) == [
                "A": "night: only high", "B": "$x \"y\" \\n", "C": "a\"b$c\\d", "D": "a b#c=d", "E": "",
            ])
    }

    @Test(arguments: [
        "export A=secret", "secret", "=secret", "A='secret", "A=\"secret\" # why", "A=secret\\", "A=secret # why",
    ])
    func aBadLineIsNamedAndNotShown(line: String) {
        let error = #expect(throws: SettingsError.self) { try parse("# settings\n" + line) }
        #expect(error?.message.hasPrefix("line 2 of a.env") == true && error?.message.contains("secret") == false)
    }

    @Test func aByteOrderMarkIsRefusedOnlyWhereItHidesASetting() throws {
        #expect(try parse("\u{FEFF}# settings\nA=1") == ["A": "1"])
        #expect(throws: SettingsError.self) { try parse("\u{FEFF}A=1") }
    }

    @Test(arguments: ["plain", "a b", "it's $HOME `x` \"y\" \\", "*", "é&;", "postgres://a:b@c/d?e=f"])
    func aQuotedValueComesBack(value: String) throws {
        #expect(try parse("A=" + EnvironmentFile.quoted(value)) == ["A": value])
    }

    @Test func theEnvironmentHidesEverySpellingOfItsSetting() {
        let merged = EnvironmentFile.merge(
            ["STARLING_STORE": "sqlite:a", "STARLING_NAME": "n"],
            below: ["DATABASE_URL_FILE": "b", "STARLING_NAME": ""])
        #expect(merged == ["DATABASE_URL_FILE": "b", "STARLING_NAME": "n"])
    }
}
