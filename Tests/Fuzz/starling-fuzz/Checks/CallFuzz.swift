import Alerting
import Core
import Ports
import Telemetry
import Transport

#if !FUZZING
    @testable import Pipeline
#endif

/// Fuzzes the arguments and results of calls between nodes. The first byte selects the type. Every decoded value must
/// round-trip.
enum CallFuzz: FuzzCheck {
    static func check<Value: WireValue & Equatable>(_: Value.Type, _ bytes: UnsafeRawBufferPointer) {
        var reader = ByteReader(bytes)
        guard let value = try? Value(decoding: &reader) else { return }
        var writer = ByteWriter()
        do throws(FormatError) {
            try value.encode(into: &writer)
        } catch {
            preconditionFailure("read \(value), which cannot be written: \(error)")
        }
        let again = try? ByteReader.read(all: writer.bytes) { reader throws(FormatError) in try Value(decoding: &reader)
        }
        precondition(again == value, "read \(value), then \(String(describing: again))")
        // A small input must not decode to a much larger value.
        precondition(writer.count <= bytes.count + SlotSet.wordsCount * 8 + 64, "\(bytes.count) became \(writer.count)")
    }

    /// Checks that a call's indices are in range, because owners access its columns by index.
    static func checkColumns(_ bytes: UnsafeRawBufferPointer) {
        var reader = ByteReader(bytes)
        guard let call = try? ScoreCall(decoding: &reader) else { return }
        precondition(call.parts.reduce(0) { $0 + $1.readings.count } == call.count, "\(call.parts) of \(call.count)")
        precondition(call.seriesIndices.allSatisfy { $0 < call.series.count }, "\(call.seriesIndices)")
    }

    static let checks: [@Sendable (UnsafeRawBufferPointer) -> Void] = [
        { check(ScoreCall.self, $0) }, { check(ScoreReply.self, $0) }, { check(LatestCall.self, $0) },
        { check(LatestReply.self, $0) }, { check(LiveCall.self, $0) }, { check(LiveReply.self, $0) },
        { check(NodeStatus.self, $0) }, { check(Flag.self, $0) }, { check(PullCall.self, $0) },
        { check(PullReply.self, $0) }, { check(OfferCall.self, $0) }, { check(DeviceID.self, $0) },
        { check(Instant.self, $0) }, checkColumns, { check(RejectedCall.self, $0) }, { check(RejectedReply.self, $0) },
        { check(FeedbackCall.self, $0) }, { check(FeedbackReply.self, $0) }, { check(LeaveNotice.self, $0) },
        { check(OfflineCall.self, $0) }, { check(MQTTReply.self, $0) }, { check(ReasonsReply.self, $0) },
        { check(ForecastReply.self, $0) }, { check(ForecastCall.self, $0) }, { check(CompareCall.self, $0) },
        { check(PeerAlarms.self, $0) }, { check(DetectorCall.self, $0) }, { check(Shipment.self, $0) },
        { check(CopyReceipt.self, $0) }, { check(CopyNews.self, $0) }, { check(SourceCall.self, $0) },
        { check(MarkCall.self, $0) }, { check(ReportReply.self, $0) }, { check(PlantCall.self, $0) },
        { check(PlantPage.self, $0) },
        { _ = try? ByteReader.read(all: $0) { reader throws(FormatError) in try PlantParcel(decoding: &reader) } },
        { check(SeriesTally.self, $0) }, { check(AlarmPage.self, $0) }, { _ = try? AlarmParcel(Array($0)) },
        { _ = try? ByteReader.read(all: $0) { reader throws(FormatError) in try LiveNews(decoding: &reader) } },
        { check(RetractionCall.self, $0) },
        { check(ConditionCall.self, $0) },
        { check(ConditionReply.self, $0) },
        { check(CueReply.self, $0) },
    ]

    static func run(_ bytes: UnsafeRawBufferPointer) {
        guard let (first, rest) = bytes.divided() else { return }
        checks[Int(first) % checks.count](rest)
    }
}
