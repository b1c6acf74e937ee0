import Foundation
import Harness
import Testing

@testable import ProgramKit

extension Serial {
    /// Compares devices with their peers, on recorded readings.
    @Suite(.tags(.waits), .timeLimit(.minutes(6))) struct InverterTests {
        /// Twelve inverters under recorded sunshine, each with its own size and its own second of the quarter of an hour.
        private struct Field {
            let sun: [Double]
            /// The second at which an inverter falls to half power: the first bright late morning of the third week.
            let fault: Int
            let origin: Int

            init(_ folder: String) throws {
                let text = try String(contentsOfFile: folder + "/recordings/solar/inverter-2.csv", encoding: .utf8)
                let sun = text.split(separator: "\n").dropFirst().compactMap { Double($0.split(separator: ",")[1]) }
                let bright = 0.5 * (sun.max() ?? 0)
                fault = try #require((14 * 96..<sun.count).first { sun[$0] > bright }) * 900 + 310
                (self.sun, origin) = (sun, Int(Date().timeIntervalSince1970) - fault - 2_700)
            }

            func send(_ seconds: Range<Int>, to nodes: [NodeProcess], as path: String = "/data") throws {
                for day in stride(from: seconds.lowerBound, to: seconds.upperBound, by: 86_400) {
                    for number in 0..<12 {
                        let times = (day..<min(day + 86_400, seconds.upperBound)).filter { $0 % 900 == number * 73 }
                        let messages = times.map { second in
                            let (step, part) = (second / 900, Double(second % 900) / 900)
                            let size = (0.95 + Double(number) / 110) * (number == 7 && second >= fault ? 0.5 : 1)
                            let power = (sun[step] + part * (sun[step + 1] - sun[step])) * size
                            return SetupClient.message(
                                "inverter-\(number)", origin + second, [("power", power.rounded())])
                        }
                        try SetupClient(port: nodes[number % nodes.count].port)
                            .must("POST", path, "[" + messages.joined(separator: ",") + "]")
                    }
                }
            }
        }

        @Test(.needs(.data("recordings")), arguments: 0..<3)
        func anInverterAtHalfPowerIsNamedWhicheverNodeDies(killed: Int) async throws {
            let (phone, field) = (try await AlertReceiver(), try Field(Inputs.data))
            let flock = try FlockProcess(3, folder: TemporaryFolder(), moreArguments: ["--webhook", phone.url])
            try flock.startAll()
            for number in 0..<12 {
                try SetupClient(port: flock.running[0].port)
                    .must("PATCH", "/devices/inverter-\(number)", #"{"labels":{"peers":"Roof"}}"#)
            }
            try flock.running[0].expect("all nodes have the labels") {
                try flock.running.allSatisfy { try $0.get("/names").text.contains("inverter-11") }
            }
            // The first dawn that a series sees is a leap to it, so the first day is history.
            try field.send(0..<86_400, to: flock.running, as: "/data?history=true")
            try field.send(86_400..<field.fault, to: flock.running)
            flock.kill(killed)
            try flock.waitUntilAllSee(alive: 2)
            try field.send(field.fault..<field.fault + 2_700, to: flock.running)
            func told() -> [[String: Any]] {
                phone.requests.map(\.object).filter {
                    ["anomaly", "fleet"].contains($0["kind"] as? String) && $0["model"] as? String != "none"
                }
            }
            try flock.running[0].expect("the message", within: .seconds(60)) {
                told().contains { $0["model"] as? String == "peers@0" }
            }
            #expect(Set(told().map { $0["device_id"] as? String }) == ["inverter-7"], "\(told())")
            let finding = told().first { $0["model"] as? String == "peers@0" }?["finding"] as? [String: Any]
            #expect((finding?["text"] as? String)?.contains(/^gives (4|5)\d % less than its \d+ peers/) == true)
            try flock.running[1].wait(for: #""what":"peers""#, at: "/alarms?device_id=inverter-7")
            await phone.close()
        }
    }
}
