/// What a node says that an edit leaves unguarded.
struct LostWatches: Decodable {
    struct Cut: Decodable {
        let device_id: String
        let device_name: String?
        let type: String
        let what: String
        let limit: String
        let receiver: String?
        let hours: [String]?
    }

    private static let shownMax = 20

    let loses: [Cut]
    let loses_total: Int
    let loses_partial: Bool?
    let borrows: [String]?
    let needs_key: [String]?

    var lines: [String] {
        var lines = loses.prefix(Self.shownMax).map { cut in
            let series = "\(cut.type) of \(cut.device_name ?? cut.device_id)"
            if cut.what == "no_silence" {
                return "With this change, \(series) can stop for days without an alarm."
            }
            guard cut.what == "nobody" else { return "With this change, \(series) loses the limit \(cut.limit)." }
            let who = cut.receiver.map { "the receiver \($0)" } ?? "the fallback"
            let hours = (cut.hours ?? []).joined(separator: ", ")
            return "With this change, \(series) loses \(who) for the limit \(cut.limit) (\(hours))."
        }
        if loses_total > lines.count { lines.append("In all, \(loses_total) watches are lost.") }
        for id in borrows ?? [] {
            lines.append(
                "The sensor \(id) no longer watches what it has measured so far.")
        }
        for id in needs_key ?? [] {
            lines.append(
                "The key of the old sensor cannot send for \(id). "
                    + "An administrator must make a new key, or its readings are refused.")
        }
        if loses_partial == true {
            lines.append("Some devices could not be checked for lost watches: run 'starling status' later.")
        }
        return lines
    }
}
