import Harness

/// A flock on the embedded store, with devices that report until they are silenced.
struct FedFlock {
    let folder: TemporaryFolder
    let flock: FlockProcess
    let devices: Feeder

    init(_ nodes: Int, devices count: Int, _ arguments: [String]) throws {
        folder = try TemporaryFolder()
        flock = try FlockProcess(nodes, folder: folder, moreArguments: arguments)
        devices = Feeder(count)
        try flock.startAll()
        devices.ports = flock.running.map(\.port)
        devices.begin()
        try wait("all devices are there") { try flock.running[0].devices().count == count }
    }

    var node: NodeProcess { flock.running[0] }

    func wait(_ what: String, within limit: Duration = .seconds(60), _ isWanted: () throws -> Bool) throws {
        let deadline = Deadline(in: limit)
        while try !isWanted() {
            guard !deadline.isPast else {
                throw HarnessError("after \(limit) not: \(what)\n\(node.log.suffix(2_000))")
            }
            flock.running.first?.process.nap(20)
        }
    }

    func runs(_ count: Int) throws {
        for _ in 0..<count {
            let before = try node.pruner().last_run
            try wait("another run") { try node.pruner().last_run != before }
        }
    }

    func state(of device: String) throws -> String? {
        try node.devices().first { $0.device_id == device }?.state
    }

    var database: String { flock.places[0].database }
}
