/// The file beside an embedded store that holds room for a full disk.
package enum ReserveFile {
    package static func path(ofStore path: String) -> String { path + ".reserve" }
}
