import Detection
import Pipeline
import Telemetry
import Testing
import Transport

struct DetectorCallTests {
    /// - Returns: The bytes of each call to an owner whose first answer is this error.
    private func calls(after error: ClusterActorError) async -> [[UInt8]] {
        let series = Series(device: DeviceID(unchecked: "d"), metric: Metric(unchecked: "t"))
        var sent: [[UInt8]] = []
        _ = try? await DetectorCall(series, DetectorState()).send { call in
            var writer = ByteWriter()
            try call.encode(into: &writer)
            sent.append(writer.bytes)
            if sent.count == 1 { throw error }
        }
        return sent
    }

    @Test func anOwnerThatCannotReadTheDiaryGetsTheRest() async {
        let (sent, rest) = (await calls(after: .malformedCall("detector")), DetectorState().encodedApart().rest)
        #expect(sent.map { Array($0.suffix(rest.count)) == rest } == [false, true])
    }

    @Test(arguments: [
        ClusterActorError.deadlineExceeded("n1", after: .seconds(3)), .connectionLost("n1", reason: ""),
        .overloaded("n1"), .remote("the store is down"),
    ])
    func noOtherFailureCostsTheDiary(error: ClusterActorError) async {
        #expect(await calls(after: error).count == 1)
    }
}
