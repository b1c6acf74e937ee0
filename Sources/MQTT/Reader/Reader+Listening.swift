import Ports

/// Listens to all topics of the broker, to find those that nothing reads.
extension Reader {
    func listen(seconds: Int) async -> TopicSurvey? {
        guard !isListening else { return nil }
        isListening = true
        defer { isListening = false }
        return await survey(seconds: seconds, UnreadTopics(interpreter))
    }

    /// Runs off the actor, because a busy broker must not hold up readings.
    @concurrent private nonisolated func survey(seconds: Int, _ none: UnreadTopics) async -> TopicSurvey {
        var topics = none
        let visit = BrokerVisit(to: settings.address, as: "starling\(flock)L")
        let trouble = await visit.listen(seconds: seconds) { topics.note($0) }
        var survey = topics.result
        survey.trouble = trouble ?? survey.trouble
        return survey
    }
}
