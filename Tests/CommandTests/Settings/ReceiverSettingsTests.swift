import Testing
import starling

@Suite struct ReceiverSettingsTests {
    private static let rules = Setting.table.webhookRules

    @Test(
        arguments: [
            ([.webhook: "mailto:a@b"], "needs the mail server in --smtp"),
            ([.webhook: "a=http://h,b=http://h"], "list it once"),
            ([rules: "phone: only high"], "--webhook has none"),
            ([rules: "only place Barn,Yard"], "a rule in place of 'Yard'"),
            ([.webhook: "http://h", rules: "phone: nothing"], "write phone=ADDRESS"),
            ([Setting.table.publicURL: "starling.lan"], "--public-url: 'starling.lan'"),
        ] as [([Setting: String], String)])
    func aMistakeStopsTheStartWithAdvice(flags: [Setting: String], advice: String) throws {
        let error = try #require(throws: SettingsError.self) {
            try SettingsLoader(
                flags: flags, environment: [:], file: nil, readFile: { _ in [] }, hostName: "host", isTerminal: false)
        }
        #expect(error.message.contains(advice))
    }

    @Test func theSettingsOfAlertsMayServeOnlyReceiversOfThePage() throws {
        let flags: [Setting: String] = [Self.rules: "night: only high", .webhookSecret: "s", .webhookTypes: "t*"]
        let loader = try SettingsLoader(
            flags: flags, environment: [:], file: nil, readFile: { _ in [] }, hostName: "host", isTerminal: false)
        #expect(loader.settings.webhookRules.count == 1 && loader.settings.webhookTypes == ["t*"])
    }
}
