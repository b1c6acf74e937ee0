import Ports
import Telemetry

/// The address at which the dashboard shows an alert.
enum AlertLink {
    /// The time that the chart of an ended alarm shows on either side of it, at least, in microseconds.
    private static let marginMin: Int64 = 1_800_000_000

    /// - Parameter base: The dashboard's address without a slash at its end.
    static func text(of alert: Alert, isEnded: Bool, under base: String) -> String {
        let episode = alert.episode
        guard episode.kind != .system else { return base + "/#/cluster" }
        guard episode.kind != .fleet else { return base + (isEnded ? "/#/anomalies" : "/#/") }
        var query: [String] = []
        if alert.what != .silence || episode.isSilenceOfSeries, alert.what != .together {
            query.append("type=" + encoded(episode.series.metric.text))
        }
        if isEnded, let end = episode.end {
            let margin = max(marginMin, end.microseconds(since: episode.start))
            query.append("from=\(episode.start.advanced(byMicroseconds: -margin).microseconds / 1_000)")
            query.append("to=\(end.advanced(byMicroseconds: margin).microseconds / 1_000)")
        }
        let page = "\(base)/#/device/\(encoded(episode.series.device.text))"
        return query.isEmpty ? page : page + "?" + query.joined(separator: "&")
    }

    /// Percent-encodes all but letters, digits and `-`, so that no chat reads a part of the address as markup or as
    /// the end of a sentence.
    private static func encoded(_ text: String) -> String {
        text.utf8.map { byte in
            let isPlain = (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20) || byte == 0x2D
            return isPlain
                ? String(Unicode.Scalar(byte)) : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
        }.joined()
    }
}
