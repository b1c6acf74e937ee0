import Foundation
import Harness

/// A running script of `cluster/tools/peers`. It stops when this object is released.
final class PythonPeer {
    let process: ChildProcess
    private let logFile: String

    /// Returns once the script has printed `sign`.
    init(_ script: String, _ arguments: [String], in folder: TemporaryFolder, until sign: String) throws {
        let path = Inputs.repository.appending(path: "cluster/tools/peers/\(script).py").path
        logFile = folder.file("\(script)-\(UUID()).log")
        process = try ChildProcess(Inputs.python ?? "", [path] + arguments, output: logFile)
        let deadline = Deadline(in: .seconds(120))
        while !log.contains(sign) {
            guard process.isRunning, !deadline.isPast else { throw HarnessError("\(script) does not start: \(log)") }
            process.nap(20)
        }
    }

    var log: String { (try? String(contentsOfFile: logFile, encoding: .utf8)) ?? "" }
}

/// Units of pymodbus, on a free port or at one end of a pair of pseudo-terminals.
final class ModbusServer {
    enum Way: String, CaseIterable {
        case tcp, rtu
        case gateway = "rtu+tcp"
    }

    let way: Way
    let folder: TemporaryFolder
    let port: UInt16
    private(set) var peer: PythonPeer?
    private let unitsCount: Int
    private var cable: ChildProcess?

    init(_ way: Way, units: Int = 1) throws {
        (self.way, unitsCount, folder, port) = (way, units, try TemporaryFolder(), try LoopbackPort.free())
        if way == .rtu {
            guard let socat = Programs.find("socat") else { throw HarnessError("install socat") }
            let ends = [line, folder.file("far")]
            let cable = try ChildProcess(
                socat, ends.map { "pty,raw,echo=0,link=\($0)" }, output: folder.file("socat.log"))
            self.cable = cable
            while cable.isRunning, !ends.allSatisfy(FileManager.default.fileExists) { cable.nap(10) }
        }
        try start()
    }

    var line: String { folder.file("near") }
    var address: String { way == .rtu ? "rtu://\(line)?baud=9600" : "\(way.rawValue)://127.0.0.1:\(port)" }

    func start() throws {
        let place =
            way == .rtu ? ["--line", folder.file("far")] : ["--port", "\(port)"] + (way == .gateway ? ["--rtu"] : [])
        peer = try PythonPeer(
            "modbus_server", ["--folder", folder.path, "--units", "\(unitsCount)"] + place, in: folder, until: "ready")
    }

    func stop() { peer.take()?.process.kill() }

    func delay(unit: Int, by seconds: Double) throws { _ = try folder.write("\(seconds)", to: "delay-\(unit)") }

    /// A sheet of these rows, whose first line is the header.
    func map(_ rows: [String]) throws -> String {
        try folder.write(
            (["address," + rows[0]] + rows.dropFirst().map { "\(address),\($0)" }).joined(separator: "\n"),
            to: "map.csv")
    }
}

extension NodeProcess {
    /// The latest values of a device, by metric.
    func values(of device: String) throws -> [String: Double] {
        struct Row: Decodable {
            struct Value: Decodable {
                let type: String
                let value: Double
            }

            let metrics: [Value]
        }
        let rows = try JSONDecoder().decode([Row].self, from: Data(get("/latest?all=true&device_id=\(device)").body))
        return Dictionary(uniqueKeysWithValues: rows.flatMap(\.metrics).map { ($0.type, $0.value) })
    }

    /// The devices of the open alarms of silence, fleet incidents aside.
    func silentDevices() throws -> Set<String> {
        let episodes = try JSONSerialization.jsonObject(with: Data(get("/anomalies").body)) as? [[String: Any]] ?? []
        return Set(
            episodes.filter { $0["kind"] as? String == "silence" && $0["end"] is NSNull }.compactMap {
                $0["device_id"] as? String
            })
    }
}
