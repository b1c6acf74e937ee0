import Ports
import Telemetry

extension FakeNode: SourceNode, SourceDesk {
    var sources: any SourceDesk { self }
    var knownFlock: FlockID? { FlockID(high: 1, low: 2) }
    func holds(_ duty: String, _: Reach) -> Bool { duty == "meter/1" }
    func show(_: MQTTReaderStatus) {}
    func offer(_: @escaping BrokerListener) {}
    func withdraw(reader _: Int) {}
    func answer(for _: String, with _: @escaping SourceAnswerer) {}
    func consult(_: String, _: String, within _: Duration) -> [String] { [] }
}
