import Foundation
import Harness
import Testing

@testable import ProgramKit

/// What a person sees and does on the charts of a device's page.
extension Shift {
    static let firstChart = "globalThis.Chart?.getChart(document.querySelector('.metric-panel canvas'))"

    /// Opens a device's page as a sent link does.
    func openDevice(_ address: String) async throws {
        try await browser.open("about:blank")
        try await browser.open(url + "#/device/" + address)
        try await waitForChart()
    }

    /// Waits until the first panel is drawn and `condition` holds for its `panel` data and its time `axis`.
    func waitForChart(_ condition: String = "true") async throws {
        try await browser.wait(
            until: """
                (panel => panel?.loading === 'false' && (axis => \(condition))(\(Self.firstChart).scales.x))
                (document.querySelector('.metric-panel')?.dataset)
                """)
    }

    func wholeNumbers(_ expression: String) async throws -> [Int] {
        try #require(try await browser.value(of: "(\(expression)).map(Math.round)") as? [Int])
    }

    /// The ends of the first chart's time axis, in milliseconds.
    func chartSpan() async throws -> Range<Int> {
        let ends = try await wholeNumbers("[\(Self.firstChart).scales.x.min, \(Self.firstChart).scales.x.max]")
        return ends[0]..<ends[1]
    }

    /// The window's pixel at a share of the first chart's width and at the height of `value`.
    func chartPoint(_ share: Double, value: Double) async throws -> (x: Double, y: Double) {
        let point = try await wholeNumbers(
            """
            (({ canvas, scales: { x, y } }, box = canvas.getBoundingClientRect()) =>
                [box.x + x.getPixelForDecimal(\(share)), box.y + y.getPixelForValue(\(value))])(\(Self.firstChart))
            """)
        return (Double(point[0]), Double(point[1]))
    }

    /// The percentage of the first chart's width that is painted at the height of `value`, in a colour that passes `test`.
    func painted(at value: Double, _ test: String) async throws -> Int {
        try await wholeNumbers(
            """
            (({ ctx, scales: { x, y } }) => {
                const { data, width } = ctx.getImageData(x.left, Math.round(y.getPixelForValue(\(value))), x.width, 1);
                const pixels = Array.from({ length: width }, (_, index) => data.slice(4 * index, 4 * index + 4));
                return [100 * pixels.filter(([red, green]) => \(test)).length / width];
            })(\(Self.firstChart))
            """)[0]
    }

    /// Types into the named fields of the open form and presses Enter.
    func submit(_ fields: KeyValuePairs<String, String>) async throws {
        for (name, text) in fields { try await browser.type(text, into: ".editor [name=\(name)]") }
        try await browser.pressEnter()
    }
}
