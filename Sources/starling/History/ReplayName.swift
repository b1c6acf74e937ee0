/// Derives the default device name of a replay or import from its file name.
package enum ReplayName {
    /// Only these extensions are stripped, so `hall.1.csv` and `hall.2.csv` become the devices `hall.1` and `hall.2`.
    static let endings = [".csv", ".xlsx", ".tsv", ".txt", ".csv.gz", ".tsv.gz", ".txt.gz", ".gz"]

    /// - Returns: nil if the path has no file name.
    package static func device(ofFile path: String) -> String? {
        guard let name = path.split(separator: "/").last else { return nil }
        let ending = endings.first { name.lowercased().hasSuffix($0) && name.utf8.count > $0.utf8.count }
        return String(name.dropLast(ending?.count ?? 0))
    }
}
