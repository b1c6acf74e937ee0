import Foundation
import Testing

@testable import Modbus

/// A serial line whose far end the test plays. `ModbusServerTests` has real servers.
struct WireTests {
    private static func frame(_ word: UInt8) -> [UInt8] { sealed([1, 3, 2, 0, word]) }

    /// - Parameters:
    ///   - answers: The words that the device sends after each request. Its registers hold 1 and 2.
    ///   - isSound: Whether the round counts. A frame that is only repeated at once shifts nothing.
    @Test(
        arguments: [
            ([[1], [2]], true), ([[1], [1, 2]], false), ([[1], [7, 2]], false), ([[1, 7], [2]], false),
            ([[1, 1], [2]], true),
        ] as [([[UInt8]], Bool)])
    func anAnswerTooManyVoidsTheRound(answers: [[UInt8]], isSound: Bool) throws {
        let far = open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC)
        defer { close(far) }
        var (locked, number): (Int32, Int32) = (0, 0)
        // TIOCSPTLCK and TIOCGPTN.
        try #require(ioctl(far, 0x4004_5431, &locked) == 0 && ioctl(far, 0x8004_5430, &number) == 0)
        let link = Link(address: try LinkAddress("rtu:///dev/pts/\(number)"), timeout: 10_000_000)
        let wire = Wire(link, through: SystemChannel(link) { _ in true })
        let device = dup(far)
        // The thread ends when the wire closes the line.
        Thread.detachNewThread {
            defer { close(device) }
            var (request, answers) = ([UInt8](repeating: 0, count: 8), answers[...])
            while read(device, &request, request.count) == request.count {
                let bytes =
                    request[1] == 3
                    ? (answers.popFirst() ?? [2]).flatMap(Self.frame) : sealed([1, request[1] | 128, 1])
                _ = write(device, bytes, bytes.count)
            }
        }
        let words = [0, 9].map { wire.ask(Request(unit: 1, table: .holding, span: $0..<$0 + 1)) }
        #expect(!isSound || words == [.words([1]), .words([2])])
        #expect(wire.endRound() == isSound)
    }
}
