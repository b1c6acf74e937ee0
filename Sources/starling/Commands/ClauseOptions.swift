import ArgumentParser
import Telemetry

/// The options of `starling limits set` that make a limit's clauses.
struct ClauseOptions: ParsableArguments {
    @Option(help: .init("Apply it only to equipment of this kind.", valueName: "kind"))
    var kind: String?

    @Option(help: .init("Make it an exception: where it covers a series, the named limit does not.", valueName: "name"))
    var insteadOf: String?

    @Option(
        help: .init(
            "Apply it only in these hours, such as \"mon-fri 07:00-18:00\", or while its place is open or closed.",
            valueName: "hours"))
    var hours: String?

    @Option(
        name: .customLong("while"),
        help: .init(
            "Apply it only while another metric has a state or a value, as in mode=heat|hold, flow=5.. or product=3..4.",
            valueName: "type=state"))
    var circumstance: String?

    @Option(help: .init("The device of that metric. (default: the one that the limit guards)", valueName: "device"))
    var whileDevice: String?

    @Option(help: .init("How long the value may settle once --while holds again.", valueName: "duration"))
    var after: String?

    @Option(
        help: .init(
            "How long --while may keep the limit from applying. (default: never, but 2h for a defrost)",
            valueName: "duration"))
    var atMost: String?

    @Option(help: .init("What to do about the alarm. Its messages show this text.", valueName: "text"))
    var advice: String?

    private var test: (type: String, states: [String], bounds: [Double?])? {
        guard let circumstance, let mark = circumstance.lastIndex(of: "=") else { return nil }
        let (type, wanted) = (String(circumstance[..<mark]), circumstance[mark...].dropFirst())
        let ends = wanted.split(separator: "..", omittingEmptySubsequences: false)
        guard ends.count == 2 else { return (type, wanted.split(separator: "|").map(String.init), [nil, nil]) }
        guard ends.allSatisfy({ $0.isEmpty || Double($0)?.isFinite == true }) else { return nil }
        return (type, [], ends.map { Double($0) })
    }

    func validate() throws {
        guard circumstance == nil || test != nil else {
            throw ValidationError("--while must be like defrost=off, mode=heat|hold or flow=5..")
        }
        guard circumstance != nil || [whileDevice, after, atMost].allSatisfy({ $0 == nil }) else {
            throw ValidationError("--while-device, --after and --at-most need --while")
        }
    }

    /// The id of `whileDevice`, which may be given by its name.
    func otherDevice(at url: String) async throws -> String? {
        guard let whileDevice, case .device(let id) = try await DeviceLookup.find(whileDevice, at: url) else {
            return whileDevice
        }
        return id
    }

    func writeMembers(to json: inout JSONWriter, whileOn device: String?) {
        json.member("kind", kind)
        json.member("instead_of", insteadOf)
        json.member("hours", hours)
        json.member("advice", advice)
        guard let test else { return }
        json.key("while")
        json.object { json in
            json.member("device_id", device)
            json.member("type", test.type)
            if !test.states.isEmpty { json.member("is", test.states) }
            json.member("low", test.bounds[0])
            json.member("high", test.bounds[1])
            json.member("after", after.map(NodeDuration.text))
            json.member("at_most", atMost.map(NodeDuration.text))
        }
    }
}
