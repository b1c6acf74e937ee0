import Formats
import Ports
import Telemetry
import Testing

@testable import Gate
@testable import Modbus

/// Unlisted codes fill a register's series with states, and then further ones come.
struct ListedStateTests {
    /// - Returns: The number under which each code is stored, or nil.
    private func stored(_ codes: [UInt16], limits: [AlarmLimit] = []) throws -> [Double?] {
        let unit = try links(map(#""register":"holding:0","states":{"1":"fault","2":"off","3":"normal"}"#))[0].units[0]
        let book = SeriesBook { LimitIndex(limits) }
        func store(_ code: UInt16) throws -> Double? {
            let sample = try #require(Round(unit: 0, words: [0: [code]]).values(of: unit).samples.first)
            let (placement, entries) = book.place(sample, NameCatalogue()) { _ in true }
            guard placement.isStored else {
                #expect(placement.note?.outcome == .unread)
                return nil
            }
            #expect(entries.map(\.value) == [sample.word])
            book.announce(entries)
            return placement.value
        }
        for index in 0..<StateWord.countMax { try #require(try store(UInt16(100 + index)) != nil) }
        return try codes.map(store)
    }

    @Test func aStateOfTheMapAlwaysHasRoom() throws {
        #expect(
            try stored([7, 1, 2, 3, 8]) == [nil, StateWord.code(of: "fault"), 0, StateWord.code(of: "normal"), nil])
    }

    @Test(arguments: [("t", "code 7", true), ("*", "Code-7", true), ("other", "code 7", false)])
    func aStateOfALimitAlwaysHasRoom(metric: String, word: String, applies: Bool) throws {
        let limit = AlarmLimit(id: "l", metric: Metric(unchecked: metric), low: nil, high: nil, states: [word])
        let numbers = try stored([8, 7], limits: [limit])
        #expect(numbers.map { $0.map(limit.holds) } == [nil, applies ? false : nil])
    }
}
