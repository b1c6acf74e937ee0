/// The file beside an embedded store that holds room for a full disk.
package enum ReserveFile {
    /// It has no data, so `starling.db*` must not match its name: people copy and measure a store by that pattern.
    package static func path(ofStore path: String) -> String {
        (path.hasSuffix(".db") ? String(path.dropLast(".db".count)) : path) + ".reserve"
    }
}
