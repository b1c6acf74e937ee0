import Ports
import Telemetry
import Testing

extension ConformanceCase {
    static let mqtt: [ConformanceCase] = [
        .init("MQTT records are written, replaced and removed") { store in
            let (config, filter) = (
                SourceRecord.Key(scope: "config", topic: "a/ü"), SourceRecord.Key(scope: "id", topic: "a/ü")
            )
            let text = #"{"name":"\u0000 'Küche' \\"}"#
            try await store.put(sourceRecords: [config: "{}", filter: "held"])
            try await store.put(sourceRecords: [config: text])
            #expect(try await store.sourceRecords() == [config: text, filter: "held"])
            try await store.put(sourceRecords: [filter: "", SourceRecord.Key(scope: "id", topic: "unknown"): ""])
            #expect(try await store.sourceRecords() == [config: text])
        },
        .init("a silence keeps its cause") { store in
            let series = Make.series("d")
            try await store.append([Make.reading(series, 0)])
            let silences = Silence.Cause.allCases.map { cause in
                Silence(
                    series: series, start: Make.time(-Int64(cause.rawValue)), noticed: Make.time(9), end: nil, value: 1,
                    usualInterval: 0, cause: cause)
            }
            try await store.note(silences, ended: [])
            #expect(
                try await store.silences(AnomalyQuery(from: .distantPast, to: .distantFuture, limit: 9)) == silences)
        },
    ]
}
