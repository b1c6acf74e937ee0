package import Ports
import Telemetry

extension JSONWriter {
    package mutating func write(_ episode: AnomalyEpisode, names: NameCatalogue) {
        object { json in
            json.key("id")
            json.value(episode.id.text)
            json.key("kind")
            json.value(episode.kind.rawValue)
            json.key("device_id")
            json.value(episode.series.device.text)
            json.key("type")
            json.value(episode.series.metric.text)
            json.writeSeriesNames(names.of(episode), episode.series.metric)
            json.key("start")
            json.value(episode.start)
            json.key("peak")
            json.value(episode.peak)
            json.key("end")
            json.value(episode.end)
            json.key("score")
            json.value(episode.score)
            json.key("value")
            json.value(episode.value)
            json.member("state", names.state(of: episode))
            json.key("reason")
            json.value(episode.reason)
            json.key("model")
            json.value(episode.model.description)
            json.writeFinding(of: episode, names: names)
            json.writeDetails(of: episode)
            if !episode.types.isEmpty {
                json.key("types")
                json.array(episode.types) { $0.value($1.text) }
            }
        }
    }

    package mutating func writeDetails(of episode: AnomalyEpisode) {
        key("what")
        value(episode.what.rawValue)
        key("usual")
        array(episode.usual) { $0.write(usual: $1) }
        if let alarm = episode.alarm {
            key("alarm_id")
            value(alarm.address)
        }
    }

    package mutating func write(usual range: ClosedRange<Double>) {
        object { $0.writeBounds(of: range) }
    }

    package mutating func writeBounds(of range: ClosedRange<Double>) {
        key("low")
        value(range.lowerBound)
        key("high")
        value(range.upperBound)
    }
}
