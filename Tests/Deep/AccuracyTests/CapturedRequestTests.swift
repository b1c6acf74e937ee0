import Foundation
import HTTPAPI
import HTTPTypes
import NIOCore
import Testing

@testable import APIKit

/// Prometheus remote write and OTLP/HTTP, as recorded from real senders.
@Suite struct CapturedRequestTests {
    private let node = FakeNode()
    /// Requests that the real programs sent, in a folder beside the data sets.
    private static let samples = ProcessInfo.processInfo.environment["STARLING_DATA"].map { $0 + "/../senders/" }
        .flatMap { FileManager.default.fileExists(atPath: $0) ? $0 : nil }

    @Test(.enabled(if: samples != nil, "SKIPPED: no captured requests in STARLING_DATA/../senders"))
    func capturedRequestsDecode() async throws {
        func file(_ name: String) throws -> [UInt8] {
            Array(try Data(contentsOf: URL(filePath: (Self.samples ?? "") + name)))
        }
        node.change { $0.clock = 1_797_629_400_000_000 }
        try await makeAPI(node).withClient { client async throws in
            for name in ["agent", "stale-marker"] {
                #expect(try await client.remoteWrite(file("prometheus-2.42-\(name).snappy")).status == .noContent)
            }
            let binary = try await client.export(file("otlp-metrics-python-sdk-1.46.pb"), as: "application/x-protobuf")
            #expect(binary.status == .ok && binary.body.readableBytesView.dropFirst(2).starts(with: [0x08, 1, 0x12]))
            let json = try await client.export(file("otlp-metrics.json"))
            #expect(json.text.contains(#""rejectedDataPoints":"1""#) && json.text.contains("cycle.time is a histogram"))
        }
        let sdk = ["pi-4 temperature[zone=a] 21.5", "pi-4 parts_total 3.0"]
        let agent = ["temperature_celsius[room=a] 21.5", "parts_total 3.0", "up 1.0"].map { "127.0.0.1:38535 " + $0 }
        #expect(node.readingTexts == agent + ["127.0.0.1:41625 b 3.0", "127.0.0.1:41625 up 1.0"] + sdk + sdk)
    }
}
