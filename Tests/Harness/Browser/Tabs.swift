/// Several tabs of one browser, which share its cookies and its six connections to a host.
extension Browser {
    package struct Tab: Hashable, Sendable {
        let target: String
        let session: String
    }

    /// A name for 127.0.0.1 that, like an address on a LAN, is no secure context.
    package static let lanHost = "plant.test"

    /// Opens a tab and directs later commands to it. It has its own window, so the other tabs stay visible.
    @discardableResult
    package func newTab() async throws -> Tab {
        use(nil)
        let created = try await command("Target.createTarget", ["url": "about:blank", "newWindow": true])
        let target = created["targetId"] as? String ?? ""
        let attached = try await command("Target.attachToTarget", ["targetId": target, "flatten": true])
        let tab = Tab(target: target, session: attached["sessionId"] as? String ?? "")
        use(tab)
        for domain in ["Page", "Runtime", "Log", "Performance"] { try await command("\(domain).enable") }
        return tab
    }

    package func close(_ tab: Tab) async throws {
        use(nil)
        try await command("Target.closeTarget", ["targetId": tab.target])
    }

    /// Minimizes or restores the window of the current tab.
    package func setHidden(_ isHidden: Bool) async throws {
        let window = try await command("Browser.getWindowForTarget")["windowId"] ?? 0
        let bounds = ["windowState": isHidden ? "minimized" : "normal"]
        try await command("Browser.setWindowBounds", ["windowId": window, "bounds": bounds])
        try await wait(until: "document.hidden === \(isHidden)")
    }
}
