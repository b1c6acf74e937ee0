import Gate
import HTTPServer
import NIOCore
import Plant
import Ports
import Telemetry

/// What a request leaves unguarded, and its members in the answer.
struct LossReport: Sendable {
    private static let listedMax = 1_000

    private(set) var losses: [Loss] = []
    /// From before the change.
    private var names = NameCatalogue()
    private var isWhole = true
    private var borrowed: [DeviceID] = []
    private var keyless: [DeviceID] = []

    init() {}

    init(of draft: PlantDraft, _ handlers: Handlers) async {
        var search = DraftLosses(draft, hearing: handlers.settings.hearing)
        let inventory = await Self.inventory(of: search.devices, handlers)
        (losses, names, isWhole) = (search.find(in: inventory), draft.before.names, inventory.isWhole)
        borrowed = draft.borrowedSensors
        let gatekeeper = handlers.authenticator.gatekeeper
        keyless = draft.enteredFittings.filter { gatekeeper.needsKey($0.new, inPlaceOf: $0.old) }.map(\.new)
    }

    init(without device: DeviceID, _ handlers: Handlers) async {
        let plant = handlers.plant.plant
        let inventory = await Self.inventory(of: plant.limitIndex.isEmpty ? [] : [device], handlers)
        losses = Protection(plant, hearing: handlers.settings.hearing(plant)).losses(without: inventory)
        (names, isWhole) = (plant.names, inventory.isWhole)
    }

    /// It has these devices, whatever the caller's places are.
    /// - Parameter devices: nil for all.
    static func inventory(of devices: Set<DeviceID>?, _ handlers: Handlers) async -> Inventory {
        let node = (handlers.node as? PlaceView)?.node ?? handlers.node
        return Inventory(await SeriesListing.answers(for: devices, from: node.readings))
    }

    /// Adds the members to a body that is a JSON object.
    func add(to answer: inout Answer, for view: PlaceView?) {
        guard case .buffer(var body) = answer.body, body.readableBytesView.last == UInt8(ascii: "}") else { return }
        let cuts = losses.cuts(listedMax: Self.listedMax) { view?.has(names.places[$0]) ?? true }
        let members = JSONWriter.object { json in
            json.key("loses")
            json.array(cuts.listed) { write($1.cut, of: $1.series, to: &$0) }
            json.key("loses_total")
            json.value(cuts.count)
            if !borrowed.isEmpty { json.member("borrows", borrowed.map(\.text)) }
            if !keyless.isEmpty { json.member("needs_key", keyless.map(\.text)) }
            guard !isWhole else { return }
            json.key("loses_partial")
            json.value(true)
        }
        body.moveWriterIndex(to: body.writerIndex - 1)
        if body.readableBytes > 1 { body.writeString(",") }
        body.writeBytes(members.dropFirst())
        answer.body = .buffer(body)
    }

    private func write(_ cut: Loss.Cut, of series: Series, to json: inout JSONWriter) {
        json.object { json in
            json.member("device_id", series.device.text)
            json.member("type", series.metric.text)
            json.member("what", cut.what.rawValue)
            json.member("device_name", names[series.device].name)
            json.member("limit", cut.limit)
            json.member("receiver", cut.receiver)
            if let hours = cut.hours { json.member("hours", hours.texts) }
        }
    }
}
