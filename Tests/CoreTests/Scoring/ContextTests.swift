import Core
import Detection
import Ports
import Telemetry
import Testing

/// Each metric of a device is predicted from its others.
@Suite struct ContextTests {
    /// A plant whose metrics all follow one load, and which reports every ten minutes.
    private struct Plant {
        var owner = SlotBench("n0")
        /// Whether each reading comes in a message of its own.
        var isSplit = false
        /// Changes a metric's value.
        var fault: (_ metric: Int, _ value: Double) -> Double = { $1 }
        let series: [Series]
        private var row = 0
        private var position: UInt64 = 0
        private var random = SeededGenerator(seed: 3)

        init(_ count: Int) {
            series = (0..<count).map {
                Series(device: SlotBench.device, metric: Metric(unchecked: "temperature[\($0)]"))
            }
            owner.open()
        }

        /// - Returns: The metric and the reason of each anomaly.
        mutating func run(rows: Int) -> [(metric: Int, finding: Finding)] {
            var found: [(Int, Finding)] = []
            for _ in 0..<rows {
                row += 1
                let load = abs(Double(row % 144) - 72) / 72
                let values = series.indices.map { fault($0, 10 + Double($0) + 20 * (load + 0.04 * random.drawUnit())) }
                let messages = isSplit ? series.indices.map { $0..<$0 + 1 } : [series.indices]
                for (metric, verdict) in messages.flatMap({ send(values, $0) }).enumerated()
                where verdict.result == .anomaly {
                    found.append((metric, verdict.finding ?? .unknown()))
                }
            }
            return found
        }

        private mutating func send(_ values: [Double], _ metrics: Range<Int>) -> [Verdict] {
            var call = ScoreCall(origin: SlotBench.origin, writer: WriterID(1), number: CallNumber(position + 1))
            let time = Instant(microseconds: Int64(row) * 600_000_000 + Int64(metrics.lowerBound) * 1_000)
            for metric in metrics {
                call.append(
                    slot: SlotBench.slot, series: call.add(series: [series[metric]]), time: time, value: values[metric],
                    receivedAt: time, position: LogPosition(position))
                position += 1
            }
            return SlotBench.verdicts(owner.handle(.score(SlotCore.Ticket(position), call, call.parts[0])))
        }

        /// Another owner loads the states from the store.
        mutating func restart() {
            let rows = owner.core.takeChanged(atMost: .max)
            owner = SlotBench("n1")
            owner.open(rows)
        }
    }

    /// Ends at a load of three quarters, where a fall by a fifth of the swing stays in the usual range.
    private static let learningRows = 8 * 144 + 18

    @Test(arguments: [4, 20, 100], [false, true])
    func aMetricThatLeavesTheOthersIsNamedAfterARestart(count: Int, isSplit: Bool) throws {
        var plant = Plant(count)
        plant.isSplit = isSplit
        #expect(plant.run(rows: Self.learningRows).isEmpty)
        plant.restart()
        plant.fault = { $0 == 2 ? $1 - 8 : $1 }
        let found = plant.run(rows: 6)
        #expect(Set(found.map(\.metric)) == [2] && found.count >= 5)
        let finding = try #require(found.first { $0.finding.expected != nil }).finding
        #expect(abs((finding.expected ?? 0) - 27) < 2, "\(finding)")
        plant.fault = { $1 }
        #expect(plant.run(rows: 30).allSatisfy { $0.finding.kind != .context })
    }

    /// The metric loses nine tenths of the swing in a day. A fault before that has raised the line for sudden ones.
    @Test(arguments: [4, 20], [false, true]) func aRelationThatBreaksOverHoursIsNamed(count: Int, hadFault: Bool) {
        var plant = Plant(count)
        _ = plant.run(rows: Self.learningRows)
        plant.fault = { $0 == 2 && hadFault ? $1 - 25 : $1 }
        _ = plant.run(rows: 2)
        plant.fault = { $1 }
        _ = plant.run(rows: 142)
        plant.restart()
        let found = (1...144).flatMap { row in
            plant.fault = { $0 == 2 ? $1 - Double(row) / 8 : $1 }
            return plant.run(rows: 1)
        }
        #expect(Set(found.filter { $0.finding.expected != nil }.map(\.metric)) == [2])
    }

    @Test func anAcceptedRelationRaisesNoMore() {
        var plant = Plant(4)
        _ = plant.run(rows: Self.learningRows)
        plant.fault = { $0 == 2 ? $1 - 8 : $1 }
        #expect(plant.run(rows: 2).contains { $0.finding.kind == .context })
        let outcome = plant.owner.core.take(.accept, of: SlotBench.device, plant.series[2].metric, at: .epoch)
        #expect(outcome == .done && plant.run(rows: 6).allSatisfy { $0.finding.kind != .context })
    }

    @Test(arguments: [(4, false), (20, true)])
    func whatAllMetricsExplainHasLessWeightOnAWideDevice(count: Int, isUnconfirmed: Bool) {
        var plant = Plant(count)
        _ = plant.run(rows: 8 * 144 - 6)
        plant.fault = { $1 + 7 }
        let found = plant.run(rows: 6)
        #expect(!found.isEmpty && found.allSatisfy { $0.finding.isUnconfirmed == isUnconfirmed })
    }

    @Test func theStateGrowsInProportionToTheMetrics() {
        let sizes = [480, 4_800].map { count in
            var plant = Plant(count)
            _ = plant.run(rows: 146)
            return plant.owner.core.takeChanged(atMost: .max).reduce(0) { $0 + $1.state.count }
        }
        #expect(sizes[1] < 11 * sizes[0])
    }

    @Test func damagedBytesAreRefusedOrHarmless() throws {
        var model = ContextModel()
        for name in ["a", "b", "c"] { _ = model.add(Metric(unchecked: name)) }
        func run(_ model: inout ContextModel, _ hours: Range<Int64>) {
            for hour in hours {
                for column in 0..<model.count { model.set(Double(hour % 7) * Double(column + 1), of: column) }
                _ = model.judge(at: Instant(microseconds: hour * 3_600_000_000), acceptAfter: nil)
                #expect(model.encoded().count <= model.encodedCount)
            }
        }
        run(&model, 1..<200)
        let bytes = model.encoded()
        #expect(ContextModel(decoding: bytes[...])?.metrics == model.metrics)
        for place in bytes.indices {
            #expect(ContextModel(decoding: bytes[..<place]) == nil)
            for flip: UInt8 in [0x01, 0x40, 0xFF] {
                var changed = bytes
                changed[place] ^= flip
                if var other = ContextModel(decoding: changed[...]) { run(&other, 200..<214) }
            }
        }
    }
}
