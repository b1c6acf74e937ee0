package import Ports
package import Telemetry

extension JSONWriter {
    package mutating func write(_ point: HistoryPoint, states: [Double: String], isError: Bool = false) {
        object { json in
            json.writeMembers(of: point, states: states)
            guard isError else { return }
            json.key("error")
            json.value(true)
        }
    }

    mutating func writeMembers(of point: HistoryPoint, states: [Double: String]) {
        key("timestamp")
        value(point.time)
        key("value")
        value(point.value)
        key("score")
        value(point.score)
        key("result")
        value(point.result.name)
        if !states.isEmpty { member("state", states[point.value]) }
    }

    package mutating func writeNDJSON(_ point: HistoryPoint, states: [Double: String]) {
        write(point, states: states)
        endLine()
    }

    /// Writes one CSV row. No field of a point ever needs quoting.
    /// - Parameter states: The cells of the last column by value; nil if there is no such column.
    package mutating func writeCSV(_ point: HistoryPoint, followedBy cells: String, states: [Double: String]?) {
        writeTime(point.time)
        writeRaw(",")
        writeNumber(point.value)
        writeRaw(",")
        writeNumber(point.score)
        writeRaw(",")
        writeLine(point.result.name + cells + (states.map { "," + ($0[point.value] ?? "") } ?? ""))
    }

    package mutating func writeLine(
        _ point: HistoryPoint, _ series: Series, _ names: DeviceNames?, _ states: [Double: String]
    ) {
        object { json in
            json.member("device_id", series.device.text)
            json.member("type", series.metric.text)
            if let names { json.writeSeriesNames(names, series.metric) }
            json.writeMembers(of: point, states: states)
        }
        endLine()
    }
}
