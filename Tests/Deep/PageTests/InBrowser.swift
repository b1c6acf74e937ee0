import Foundation
import HTTPAPI
import Harness
import Testing

@testable import APIKit

/// Runs a browser against the real server with a fake node.
func inBrowser(_ node: FakeNode, _ body: (Browser, String) async throws -> Void) async throws {
    let api = try makeAPI(node, files: files(charts: HTTPSettings.defaultChartFolder))
    try await withServer(api) { port, _ in
        try await Browser.run { browser in try await body(browser, "http://127.0.0.1:\(port)/") }
    }
}

extension Trait where Self == ConditionTrait {
    /// Skips without a browser or without the chart library.
    static var drawsThePage: Self {
        let hasBrowser = Browser.program != nil
        let hasCharts = FileManager.default.fileExists(atPath: HTTPSettings.defaultChartFolder)
        return .enabled(if: hasBrowser && hasCharts, "NO BROWSER OR CHART.JS HERE: install chromium and libjs-chart.js")
    }
}
