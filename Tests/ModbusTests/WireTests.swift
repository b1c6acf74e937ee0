import Foundation
import Testing

@testable import Modbus

/// A serial line whose far end the test plays. `ModbusServerTests` has real servers.
struct WireTests {
    private static func frame(_ word: UInt8) -> [UInt8] {
        let body: [UInt8] = [1, 3, 2, 0, word]
        let sum = body.reduce(UInt16.max) { sum, byte in
            (0..<8).reduce(sum ^ UInt16(byte)) { sum, _ in sum >> 1 ^ (sum & 1) * 0xA001 }
        }
        return body + [UInt8(sum & 255), UInt8(sum >> 8)]
    }

    /// - Parameter answers: The words that the device sends after each request.
    @Test(arguments: [([[1], [2]], true), ([[1], [1, 2]], false), ([[1, 1], [2]], false)] as [([[UInt8]], Bool)])
    func anAnswerTooManyVoidsTheRound(answers: [[UInt8]], isSound: Bool) throws {
        let far = open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC)
        defer { close(far) }
        var (locked, number): (Int32, Int32) = (0, 0)
        // TIOCSPTLCK and TIOCGPTN.
        try #require(ioctl(far, 0x4004_5431, &locked) == 0 && ioctl(far, 0x8004_5430, &number) == 0)
        let wire = Wire(
            Link(address: try LinkAddress("rtu:///dev/pts/\(number)"), timeout: 10_000_000), on: Descriptor()
        ) { _ in true }
        Thread.detachNewThread {
            for words in answers {
                var request = [UInt8](repeating: 0, count: 8)
                guard read(far, &request, request.count) == request.count else { return }
                let bytes = words.flatMap(Self.frame)
                _ = write(far, bytes, bytes.count)
            }
        }
        let words = [0, 9].map { wire.ask(Request(unit: 1, table: .holding, span: $0..<$0 + 1)) }
        #expect(words == answers.map { .words([UInt16($0[0])]) })
        #expect(wire.endRound() == isSound)
    }
}
