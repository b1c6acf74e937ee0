import Telemetry

/// Why a file cannot be read, and what to do about it.
package struct InputError: Error, CustomStringConvertible {
    package let description: String

    /// - Parameter text: One line, which may quote the file.
    init(_ text: String) { description = ShownText.harmless(text) }
}
