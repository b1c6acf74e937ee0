import Core
import Detection
import Telemetry
import Testing

struct SeriesPastTests {
    /// A series whose times are minutes from now.
    private struct Tank {
        static let series = Series(device: DeviceID(unchecked: "tank"), metric: Metric(unchecked: "t"))
        var state = SeriesState()
        var models = ModelRegistry()
        var random = SeededGenerator(seed: 1)

        static func time(_ minute: Int) -> Instant { Instant(microseconds: Int64(30_000_000 + minute) * 60_000_000) }

        /// - Parameter imported: Gives the minute at which a reading arrives as history; nil sends it live.
        @discardableResult
        mutating func send(_ minutes: Range<Int>, at level: Double, imported: ((Int) -> Int)? = nil) -> [Verdict] {
            stride(from: minutes.lowerBound, to: minutes.upperBound, by: 5).map { minute in
                let arrival = SeriesState.Arrival(
                    time: Self.time(minute), value: level + random.drawUnit(),
                    receivedAt: Self.time(imported?(minute) ?? minute), isHistory: imported != nil)
                for (metric, trainer) in models.metricsToTrain {
                    models.activate(.detector(trainer.trainFirst(of: metric)), for: metric)
                }
                return state.judge(arrival, of: Self.series, &models, now: Moment(microseconds: 0)).verdict
            }
        }
    }

    private let day = 1_440

    @Test func historyTeachesLikeLiveReadingsButIsLate() {
        var (live, imported) = (Tank(), Tank())
        for (minutes, level) in [(-4 * day ..< -day, 4.0), (-day ..< -day + 60, 24)] {
            let wanted = live.send(minutes, at: level)
            let verdicts = imported.send(minutes, at: level) { _ in 0 }
            #expect(verdicts.map(\.score) == wanted.map(\.score) && verdicts.allSatisfy(\.isLate))
        }
        #expect(imported.state.detector == live.state.detector)
        #expect(imported.state.rhythm.usualInterval == live.state.rhythm.usualInterval)
        let today = imported.send(5..<10, at: 24)[0]
        #expect(today.result == .anomaly && !today.isLate)
    }

    @Test func olderHistoryIsComparedWithItselfAndLeavesTodayAlone() {
        var tank = Tank()
        tank.send(-3 * day..<0, at: 4)
        var twin = tank
        let winter = tank.send(-20 * day ..< -17 * day, at: -15) { _ in 0 }
        #expect(winter.allSatisfy { $0.result == .normal && $0.isLate })
        let fault = tank.send(-17 * day ..< -17 * day + 30, at: 4) { _ in 0 }
        #expect(fault.allSatisfy { $0.result == .anomaly && $0.isLate })
        #expect(tank.state.row(of: Tank.series) == twin.state.row(of: Tank.series))
        tank.random = twin.random
        #expect(tank.send(5..<60, at: 4) == twin.send(5..<60, at: 4))
        #expect(tank.state == twin.state)
    }

    @Test(arguments: [(4.0, 0, true), (14, 0, false), (4, 40, false)])
    func aNewSeriesAdoptsRecentHistoryThatFits(level: Double, daysAgo: Int, isAdopted: Bool) {
        var tank = Tank()
        tank.send(-30..<0, at: 4)
        tank.send(-(daysAgo + 5) * day ..< -daysAgo * day - 30, at: level) { _ in 0 }
        #expect(tank.send(5..<30, at: 4).allSatisfy { $0.result == .normal })
        #expect((tank.send(30..<35, at: 8)[0].result == .anomaly) == isAdopted)
    }

    @Test func aPauseOfTheSenderChangesNoVerdictOfALiveSeriesImport() {
        let verdicts = [0, 5].map { pause in
            var tank = Tank()
            tank.send(-day..<0, at: 4)
            tank.send(-20 * day ..< -17 * day, at: -15) { _ in 0 }
            tank.send(pause..<pause + 1, at: 4)
            return tank.send(-17 * day ..< -17 * day + 30, at: 4) { _ in pause }
        }
        #expect(verdicts[0] == verdicts[1] && verdicts[1].allSatisfy { $0.result == .anomaly })
    }

    @Test func aSlowClockIsLiveAfterAQuarterOfAnHour() {
        var tank = Tank()
        let verdicts = tank.send(0..<60, at: 4) { $0 + 120 }
        #expect(verdicts.map(\.isLate) == (0..<12).map { $0 < 3 })
        #expect(tank.state.rhythm.isKnown)
    }

    @Test func theMarkSurvivesSlicesAndTheLog() throws {
        let readings = [-16, -14].map { Reading(series: Tank.series, time: Tank.time($0), value: 1) }
        let plain = ReadingBatch(receivedAt: Tank.time(0), readings: readings)
        let batch = plain.markedAsHistory()
        #expect(!plain.isHistory(0) && batch.isHistory(0) && !batch.isHistory(1))
        #expect(batch.slice(0..<1).isHistory(0) && batch.slice(1..<2) == plain.slice(1..<2))
        var writer = ByteWriter()
        try batch.encode(into: &writer)
        #expect(try ByteReader.read(all: writer.bytes, ReadingBatch.init(decoding:)) == batch)
    }
}
