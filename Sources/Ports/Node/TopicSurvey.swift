/// The topics on a broker that no preset, pattern or discovery reads: the data behind `POST /mqtt/listen`.
package struct TopicSurvey: Hashable, Sendable {
    /// Topics of one shape.
    package struct Proposal: Hashable, Sendable {
        /// What `--mqtt-topics` needs to read them; nil if no pattern can.
        package let pattern: String?
        package let topicsCount: Int
        /// One of the topics, and its last payload.
        package let topic: String
        package let sample: String

        package init(pattern: String?, topicsCount: Int, topic: String, sample: String) {
            self.pattern = pattern
            self.topicsCount = topicsCount
            self.topic = topic
            self.sample = sample
        }
    }

    package static let secondsMax = 60

    /// All messages that arrived, read or not.
    package var messages = 0
    /// Those with the most topics come first.
    package var proposals: [Proposal] = []
    /// Why the survey is incomplete, with the remedy.
    package var trouble: String?

    package init() {}
}

/// Listens to the broker for a number of seconds. It gives nil while it is listening for someone else.
package typealias BrokerListener = @Sendable (Int) async -> TopicSurvey?
