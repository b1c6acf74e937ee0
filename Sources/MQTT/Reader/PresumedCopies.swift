/// Counts the messages with readings that were left out as copies although the broker had not marked them. Only the operator
/// can remove that doubt (docs/develop/decisions/0034).
struct PresumedCopies: Sendable {
    private var count = 0
    /// It stays while the doubt does, so that the log has the advice once.
    private var example: String?

    mutating func add(_ copies: [String: Int], where mayGiveReadings: (String) -> Bool) {
        let doubtful = copies.filter { mayGiveReadings($0.key) }
        count = max(0, count + doubtful.values.reduce(0, +))
        example = count == 0 ? nil : example ?? doubtful.filter { $0.value > 0 }.keys.min()
    }

    var advice: String? {
        example.map {
            """
            equal messages in a row on topics such as \($0) may be miscounted, because several filters match them and the \
            broker does not mark its copies: list only the presets of your devices, and patterns that do not overlap
            """
        }
    }
}
