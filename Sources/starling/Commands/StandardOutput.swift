import Foundation
import Telemetry

/// Results go here; everything else goes to standard error.
enum StandardOutput {
    private static let columnsUsual = 80

    /// The terminal's width, or nil if the output goes to a pipe or a file.
    static var columns: Int? {
        guard isatty(STDOUT_FILENO) == 1 else { return nil }
        var size = winsize()
        let isKnown = ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0
        return isKnown ? Int(size.ws_col) : columnsUsual
    }

    static func put(_ text: ShownText) { put(exactly: Array(text.description.utf8)) }

    /// Writes machine-readable output unescaped, such as a node's JSON response.
    static func put(exactly bytes: [UInt8]) {
        FileHandle.standardOutput.write(Data(bytes + [UInt8(ascii: "\n")]))
    }
}
