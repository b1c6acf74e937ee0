import Foundation
import HTTPClient
import Node
import Pipeline
import Platform
import Telemetry

/// Plays the demo's dairy against a node, through the routes that any client has.
///
/// The page and this run talk through labels. `demo_fault` describes a device's fault, and `demo_on` switches it on. The
/// run ends when the page has deleted the devices.
struct DemoRun {
    let url: String
    private var random = SeededGenerator(seed: 1)
    private let clock = SystemClock()

    private static let requestSeconds: Int64 = 60
    private static let uploadTriesMax = 60
    private static let messagesPerUpload = 4_000

    init(url: String) { self.url = url }

    private struct Listed: Decodable {
        let labels: [String: String]?
    }

    /// Names the devices, sets their limits and uploads their past.
    mutating func begin() async throws {
        try await remove()
        for device in DemoPlant.devices {
            let labels = ["demo": "yes"].merging(device.fault.map { ["demo_fault": $0.words] } ?? [:]) { $1 }
            try await ask(
                .patch, "/devices/\(device.id)",
                ["name": device.name, "place": "Demo/" + device.place, "labels": labels])
            for sensor in device.sensors {
                try await ask(
                    .patch, "/devices/\(device.id)/metrics/\(sensor.type)", ["name": sensor.name, "unit": sensor.unit])
                guard let limit = sensor.limit else { continue }
                try await ask(
                    .put, "/limits/\(device.id)",
                    ["type": sensor.type, "devices": device.id, "high": limit, "for": "0s", "priority": "high"])
            }
        }
        let now = clock.instant
        let ages = stride(from: DemoPlant.history.microseconds, to: 0, by: -Int(DemoPlant.historyStep.microseconds))
        var lines: [String] = []
        for age in ages {
            lines += DemoPlant.devices.compactMap {
                DemoPlant.message(of: $0, at: now.advanced(byMicroseconds: -age), &random)
            }
            if lines.count >= Self.messagesPerUpload { try await upload(exchange(&lines, with: [])) }
        }
        try await upload(lines)
    }

    /// Sends live readings until the demo is removed or the task is cancelled. It outlasts a node that is away.
    mutating func play() async {
        var severities = [Double](repeating: 0, count: DemoPlant.devices.count)
        var isOn = severities.map { _ in false }
        var firstFaultAt: ContinuousClock.Instant? = .now + DemoPlant.firstFaultAfter
        repeat {
            if let due = firstFaultAt, due <= .now,
                (try? await ask(.patch, "/devices/\(DemoPlant.devices[0].id)", ["labels": ["demo_on": "yes"]])) != nil
            {
                firstFaultAt = nil
            }
            var lines: [String] = []
            for (index, device) in DemoPlant.devices.enumerated() {
                if device.fault != nil, let answer = try? await NodeClient.get("/devices/\(device.id)", from: url) {
                    let labels = (try? JSONDecoder().decode(Listed.self, from: Data(answer.body)))?.labels
                    if answer.status == 404 || (answer.status == 200 && labels?["demo"] == nil) { return }
                    if answer.status == 200 { isOn[index] = labels?["demo_on"] != nil }
                }
                let growth = device.fault?.shift == nil ? 1 : DemoPlant.step / DemoPlant.faultGrowth
                severities[index] = min(1, max(0, severities[index] + (isOn[index] ? growth : -growth)))
                if let line = DemoPlant.message(of: device, at: clock.instant, severity: severities[index], &random) {
                    lines.append(line)
                }
            }
            _ = try? await post(lines)
        } while (try? await Task.sleep(for: DemoPlant.step)) != nil
    }

    /// Deletes the demo's devices with their history, and its limits.
    func remove() async throws {
        for device in DemoPlant.devices {
            for path in ["/limits/", "/devices/"] {
                let (status, body) = try await NodeClient.ask(
                    .delete, path + device.id, of: url, seconds: Self.requestSeconds)
                guard status < 300 || status == 404 else { throw NodeClient.failure(status, body, from: url) }
            }
        }
    }

    /// Tries again while the node is busy.
    private func upload(_ lines: [String]) async throws {
        guard !lines.isEmpty else { return }
        for _ in 0..<Self.uploadTriesMax {
            let (status, body) = try await post(lines, path: "/data?history=true")
            if status == 202 { return }
            guard status == 429 || status == 503 else { throw NodeClient.failure(status, body, from: url) }
            try await Task.sleep(for: .seconds(1))
        }
        throw Failure("\(url) stays too busy for the demo's history; try again later")
    }

    private func post(_ lines: [String], path: String = "/data") async throws -> (status: Int, body: [UInt8]) {
        try await NodeClient.ask(
            .post, path, of: url, body: ("application/x-ndjson", Array(lines.joined(separator: "\n").utf8)),
            seconds: Self.requestSeconds)
    }

    private func ask(_ method: HTTPCall.Method, _ path: String, _ json: [String: Any]) async throws {
        let (status, body) = try await NodeClient.ask(
            method, path, of: url, json: Array(try JSONSerialization.data(withJSONObject: json)),
            seconds: Self.requestSeconds)
        guard status < 300 else { throw NodeClient.failure(status, body, from: url) }
    }
}
