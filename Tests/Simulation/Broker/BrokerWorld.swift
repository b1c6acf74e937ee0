import MQTTCore
import Telemetry

/// Two nodes, a `VirtualBroker` and their connections on a virtual clock, under the faults that a seed draws.
package struct BrokerWorld {
    package enum Weather: CaseIterable, Sendable {
        /// Connections break and the log is full at times. One process reads throughout.
        case cuts
        /// Also: the reader changes, crashes and freezes, its log fails, and both nodes believe that they read.
        case storms
    }

    private struct Node {
        var session: MQTTSession
        var isReader = false
        var frozenUntil = 0
        var fullUntil = 0
        var batch: [MQTTMessage]?
        var isOffered = false
    }

    private struct Connection {
        let node: Int
        let number: Int
        var version = MQTTVersion.v5
        var up: [ClientPacket] = []
        var down: [UInt8] = []
        var isOpened = false
        var isReadWanted = false
        var isClosedByNode = false
        var isClosedByBroker = false
    }

    private static let stormSteps = 1_500
    private static let calmStepsMax = 3_000

    private var random: SeededGenerator
    private let weather: Weather
    private(set) var broker: VirtualBroker
    private var nodes: [Node] = []
    private var connections: [Int: Connection] = [:]
    private var step = 0
    private var connectionCount = 0
    /// How often each number is in a log, and the numbers that were published with QoS 1.
    private(set) var logged: [Int: Int] = [:]
    package private(set) var promised: [Int] = []
    private(set) var faults: [String] = []

    package init(seed: UInt64, weather: Weather) {
        random = SeededGenerator(seed: seed)
        self.weather = weather
        broker = VirtualBroker(version: seed % 3 == 0 ? .v3 : .v5, window: [1, 20, 1_000][random.draw(below: 3)])
        nodes = [makeNode(), makeNode()]
        nodes[0].isReader = true
    }

    private mutating func makeNode() -> Node {
        var session = MQTTSession(login: MQTTLogin(clientID: "c"), seed: random.next())
        _ = session.handle(.want([Subscription("t/+"), Subscription("+/0")]), at: now)
        return Node(session: session)
    }

    private var now: Moment { Moment(microseconds: Int64(step) * 100_000) }

    private mutating func happens(oneIn count: Int) -> Bool { random.draw(below: count) == 0 }

    /// Runs faults for 150 s, then lets one reader empty the broker.
    package mutating func run() {
        while step < Self.stormSteps {
            if broker.filters.count == 2, happens(oneIn: 3) {
                let isSure = !happens(oneIn: 10)
                broker.publish(step, topic: random.draw(below: 3), isSure: isSure)
                if isSure { promised.append(step) }
            }
            disturb()
            advance()
        }
        (nodes[0].isReader, nodes[1].isReader) = (true, false)
        while !broker.isDrained, step < Self.stormSteps + Self.calmStepsMax { advance() }
    }

    /// Lets both nodes believe for ten minutes that they are the reader.
    package mutating func runSplit() {
        nodes[1].isReader = true
        while step < 6_000 { advance() }
    }

    package var takeOversCount: Int { broker.takeOvers }

    /// What went wrong in `run`.
    package var problems: [String] {
        var found = faults + broker.faults
        if !broker.isDrained { found.append("the broker still has messages") }
        for number in promised {
            let count = logged[number] ?? 0
            if count == 0 || (weather == .cuts && count > 1) { found.append("\(number) was logged \(count) times") }
        }
        return found
    }

    private mutating func disturb() {
        let index = random.draw(below: 2)
        if happens(oneIn: 200), let key = connections.keys.max() {
            connections[key]?.up = []
            connections[key]?.down = []
            closeAtBroker(key)
        }
        if happens(oneIn: 200) { nodes[index].fullUntil = step + random.draw(below: 200) }
        guard weather == .storms, happens(oneIn: 100) else { return }
        switch random.draw(below: 4) {
        case 0: (nodes[index].isReader, nodes[1 - index].isReader) = (true, false)
        case 1: nodes[index].isReader = true
        case 2: nodes[index].frozenUntil = step + random.draw(below: 300)
        default:
            let wasReader = nodes[index].isReader
            nodes[index] = makeNode()
            nodes[index].isReader = wasReader
            for key in connections.keys where connections[key]?.node == index {
                connections[key]?.isClosedByNode = true
            }
        }
    }

    private mutating func advance() {
        step += 1
        for key in connections.keys.sorted() { carry(key) }
        for index in nodes.indices where nodes[index].frozenUntil <= step {
            handle(.tick(isReader: nodes[index].isReader), at: index)
            if nodes[index].isOffered, !happens(oneIn: 3) { answerOffer(index) }
        }
    }

    private mutating func answerOffer(_ index: Int) {
        nodes[index].isOffered = false
        if nodes[index].fullUntil > step { return handle(.ingested(.later(seconds: 1, reason: "full")), at: index) }
        if weather == .storms, step < Self.stormSteps, happens(oneIn: 300) {
            return handle(.ingested(.unable(reason: "failed")), at: index)
        }
        for message in nodes[index].batch.take() ?? [] { logged[Self.number(message.payload), default: 0] += 1 }
        handle(.ingested(.done), at: index)
    }

    private static func number(_ payload: [UInt8]) -> Int { Int(String(decoding: payload, as: UTF8.self)) ?? -1 }

    private mutating func closeAtBroker(_ key: Int) {
        connections[key]?.isClosedByBroker = true
        broker.noteClosed(key)
    }

    /// Moves some packets up and some bytes down.
    private mutating func carry(_ key: Int) {
        guard var link = connections[key] else { return }
        for _ in 0..<random.draw(below: 40) where !link.up.isEmpty && !link.isClosedByBroker {
            let (answer, acknowledged) = broker.take(link.up.removeFirst(), link.version, from: key)
            if let answer { link.down += answer } else { link.isClosedByBroker = true }
            if let number = acknowledged.map(Self.number), logged[number] == nil {
                faults.append("\(number) was acknowledged before it was logged")
            }
        }
        // A takeover closes the former connection without a word.
        if let holder = broker.client, holder > key, link.isOpened, link.up.isEmpty { link.isClosedByBroker = true }
        if broker.client == key, !link.isClosedByBroker { link.down += broker.send(link.version, &random) }
        if link.isClosedByBroker || link.isClosedByNode { broker.noteClosed(key) }
        var event: SessionEvent?
        if link.isClosedByNode || nodes[link.node].frozenUntil > step {
            event = nil
        } else if !link.isOpened {
            (link.isOpened, event) = (true, .opened(link: link.number))
        } else if link.isReadWanted, !link.down.isEmpty {
            let count = min(link.down.count, 1 + random.draw(below: 300))
            (link.isReadWanted, event) = (false, .received(link: link.number, Array(link.down.prefix(count))))
            link.down.removeFirst(count)
        } else if link.isClosedByBroker {
            event = .closed(link: link.number, trouble: nil)
        }
        connections[key] = link.isClosedByNode ? nil : link
        if let event { handle(event, at: link.node) }
    }

    private mutating func handle(_ event: SessionEvent, at index: Int) {
        for effect in nodes[index].session.handle(event, at: now) {
            let key = connections.first { $0.value.node == index && !$0.value.isClosedByNode }?.key ?? 0
            switch effect {
            case .connect(let number):
                if key != 0 { faults.append("a node has two connections") }
                connectionCount += 1
                connections[connectionCount] = Connection(node: index, number: number)
            case .send(_, let packets, let version):
                connections[key]?.up += packets
                connections[key]?.version = version
            case .read: connections[key]?.isReadWanted = true
            case .close: connections[key]?.isClosedByNode = true
            case .ingest(let batch):
                if nodes[index].isOffered { faults.append("two batches are in progress") }
                (nodes[index].batch, nodes[index].isOffered) = (batch, true)
            case .retry: nodes[index].isOffered = true
            case .began, .presume, .remember: break
            }
        }
    }
}
