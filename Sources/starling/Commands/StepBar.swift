import Foundation
import Telemetry

/// A progress bar for a few steps, shown only if standard error is a terminal.
final class StepBar {
    private let steps: Int
    private var done = 0
    private let isShown = isatty(STDERR_FILENO) == 1
    private var lastShown = ContinuousClock.now
    private static let width = 24
    private static let pause = Duration.milliseconds(100)

    init(steps: Int) {
        self.steps = steps
    }

    /// Completes the previous step and begins the next.
    func step(_ what: ShownText) {
        done += 1
        draw(done, of: steps, what)
    }

    /// Shows the progress within a long step, at most ten times a second.
    /// - Parameter total: nil if it is unknown.
    func show(_ done: Int, of total: Int?, _ what: @autoclosure () -> ShownText) {
        guard isShown, lastShown.duration(to: .now) >= Self.pause else { return }
        lastShown = .now
        draw(done, of: total, what())
    }

    /// The bar and a space, or nothing if the total is unknown.
    static func bar(_ done: Int, of total: Int?) -> String {
        guard let total, total > 0 else { return "" }
        let filled = width * min(done, total) / total
        return String(repeating: "█", count: filled) + String(repeating: "░", count: width - filled) + " "
    }

    private func draw(_ done: Int, of total: Int?, _ what: ShownText) {
        guard let columns = StandardError.columns else { return }
        let line = TextColumns.prefix(Self.bar(done, of: total) + what.description, columns: columns - 1)
        FileHandle.standardError.write(Data("\r\u{1B}[K\(line)".utf8))
    }

    func end() {
        guard isShown else { return }
        FileHandle.standardError.write(Data("\r\u{1B}[K".utf8))
    }
}
