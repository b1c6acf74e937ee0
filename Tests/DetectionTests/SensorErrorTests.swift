import Foundation
import Telemetry
import Testing

@testable import Detection

/// A sensor's errors teach nothing, and raise an alarm only if they last or keep coming.
@Suite struct SensorErrorTests {
    @Test(arguments: [false, true]) func aSensorsErrorIsMarkedAndAlarmsIfItLasts(isInvalid: Bool) {
        var life = SeriesLife(every: 60)
        life.live(hours: 48, SeriesLife.coldRoom)
        let (before, error) = (life.state.picture, isInvalid ? 51.5 : -127)
        #expect(life.live(hours: 2.0 / 60, isInvalid: isInvalid) { _, _ in error }.isEmpty)
        #expect(life.last?.isError == true && life.state.picture == before)
        #expect(
            life.live(hours: 30, isInvalid: isInvalid) { _, _ in error }.map(\.what) == [.far]
                && life.alarms.last?.end == nil)
        life.live(hours: 24, SeriesLife.coldRoom)
        #expect(life.alarms.map(\.end).map { $0?.rounded() } == [78] && life.state.usualWidth < 1.5)
    }

    @Test func aMeasurementThatPassesACodeIsNoError() {
        var life = SeriesLife()
        life.live(hours: 48) { (70 + $1).rounded() }
        for value in 74...90 {
            life.live(hours: 1.0 / 12) { _, _ in Double(value) }
            #expect(life.last?.isError == false)
        }
    }

    @Test(arguments: [10, 300]) func errorsBetweenGoodReadingsAlarmIfTheyKeepComing(interval: Int) {
        for (oneIn, alarms) in [(2, [AlarmSign.far]), (20, [])] {
            var (life, count) = (SeriesLife(every: interval), 0)
            life.live(hours: 48, SeriesLife.coldRoom)
            life.live(hours: 4) {
                count += 1
                return count % oneIn == 0 ? -127 : SeriesLife.coldRoom($0, $1)
            }
            #expect(life.alarms.map(\.what) == alarms)
        }
    }

    @Test func errorsThatLastAreNeverLearned() {
        var life = SeriesLife()
        for _ in 0..<6 {
            life.live(hours: 23, SeriesLife.coldRoom)
            #expect(life.live(hours: 1) { _, _ in -127 }.count == 1)
        }
        #expect(life.state.picture.memory.all.peaks.low > 3 && life.state.isErrorCode(-127))
    }

    @Test func aProbeThatIsUnpluggedFromTheStartAlarms() {
        var (unplugged, setting) = (SeriesLife(), SeriesLife())
        #expect(unplugged.live(hours: 48) { _, _ in -127 }.map(\.what) == [.far] && unplugged.alarms[0].end == nil)
        #expect(setting.live(hours: 48) { _, _ in 65_535 }.isEmpty)
    }

    @Test func anAcceptedErrorIsQuietUntilItIsReopened() throws {
        var life = SeriesLife()
        life.live(hours: 48, SeriesLife.coldRoom)
        #expect(life.live(hours: 1) { _, _ in -999 }.count == 1 && life.state.accept(at: life.time) == .done)
        life.state = try #require(DetectorState(decoding: life.state.encoded()))
        #expect(life.live(hours: 48) { Int($0) % 24 < 10 ? -999 : SeriesLife.coldRoom($0, $1) }.isEmpty)
        var other = life
        #expect(other.live(hours: 1) { _, _ in 65_535 }.count == 1)
        #expect(life.state.reopen(at: life.time) == .done && life.live(hours: 1) { _, _ in -999 }.count == 1)
    }

    @Test func theLastMeasurementStandsInUntilErrorsLast() {
        var life = SeriesLife()
        life.live(hours: 10) { _, _ in 4 }
        var standIns: [Double?] = []
        for value in [4.5, -127, -127, 4] {
            let time = life.time
            life.live(hours: 1.0 / 12) { _, _ in value }
            standIns.append(life.state.standIn(at: time))
        }
        #expect(standIns == [nil, 4.5, nil, nil])
    }
}
