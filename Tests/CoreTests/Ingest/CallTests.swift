import Core
import Ports
import Telemetry
import Testing

/// What a call to an owner holds, and when it is sent.
@Suite struct CallTests {
    private static func started(node: String? = nil, limits: IngestLimits = IngestLimits()) -> IngestDriver {
        var driver = IngestDriver(node: node, limits: limits)
        driver.start()
        driver.performAll()
        return driver
    }

    /// One reading from each of a thousand devices.
    private static func round(_ time: Int64) -> ReadingBatch {
        let readings = (0..<1_000).map {
            Reading(
                series: Series(device: DeviceID(unchecked: "d\($0)"), metric: Metric(unchecked: "m")),
                time: Instant(microseconds: time), value: Double($0))
        }
        return ReadingBatch(receivedAt: Instant(microseconds: time), readings: readings)
    }

    /// The calls that follow the first ones, while forty rounds are waiting.
    private static func callsOfBacklog(_ driver: inout IngestDriver) -> [ScoreCall] {
        for time in 0..<Int64(41) {
            driver.offer(round(time))
            driver.performAll(leaving: \.isCall)
        }
        var first: [ScoreCall] = []
        while let call = driver.takeCall() { first.append(call) }
        for call in first { driver.answer(call) }
        return driver.orders.compactMap { if case .call(_, let call) = $0 { call } else { nil } }
    }

    /// With the names of whole batches, the calls of five or more nodes would exceed the limit of a message.
    @Test func aCallNamesOnlyTheSeriesOfItsReadings() {
        var driver = Self.started()
        driver.step(.ring(Ring((0..<8).map { Owner(name: "n\($0)", incarnation: 1) })))
        let calls = Self.callsOfBacklog(&driver)
        #expect(calls.count == 8)
        for call in calls {
            #expect(call.count > 3_000 && call.count <= IngestLimits().callReadingsMax)
            #expect(Set(call.seriesIndices).count == call.series.count)
        }
    }

    @Test(arguments: [("n0", 32_000), ("n1", 4_000)])
    func onlyTheNodesOwnCallsAreLarge(node: String, count: Int) throws {
        var driver = Self.started(node: node)
        let call = try #require(Self.callsOfBacklog(&driver).first)
        #expect(call.count == count)
        #expect(zip(call.parts, call.parts.dropFirst()).allSatisfy { $0.slot < $1.slot })
        let isRight = call.parts.allSatisfy { part in
            let positions = call.positions[part.readings]
            return Array(positions) == positions.sorted()
                && part.readings.allSatisfy { index in
                    let device = call.series[Int(call.seriesIndices[index])].device
                    return Slot(of: device) == part.slot && device.text == "d\(Int(call.values[index]))"
                        && call.positions[index].readings
                            == UInt64(call.times[index].microseconds) * 1_000 + UInt64(call.values[index])
                }
        }
        #expect(isRight)
    }

    @Test func aSmallCallWaitsForTheAppendInFlightButNotForLong() throws {
        var limits = IngestLimits()
        limits.callDelay = 10_000
        var driver = Self.started(limits: limits)
        driver.offer(driver.fresh(1))
        driver.offer(driver.fresh(2))
        driver.perform(try #require(driver.take { _ in true }))
        #expect(driver.acknowledged.count == 1 && !driver.isOrdered(\.isCall))
        var hanging = driver
        hanging.tick(10_000)
        #expect(hanging.takeCall()?.count == 1)
        driver.perform(try #require(driver.take { _ in true }))
        #expect(driver.takeCall()?.count == 3)
    }
}
