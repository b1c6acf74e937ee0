import Core
import Detection
import Ports
package import Telemetry
package import Transport

/// A value whose released layout has only the reasons of its findings.
package protocol FindingCarrier: Hashable, WireValue {
    /// The findings of its rows, in their order; nil for a row without one.
    var fields: [[UInt8]?] { get }
    /// - Parameter index: Comes from the network, so there may be no such row.
    mutating func take(_ fields: [UInt8], at index: Int)
}

/// Sends the fields of a value's findings in front of it.
package struct WithFindings<Value: FindingCarrier>: Hashable, WireValue {
    package let value: Value

    /// The fields must not make a message too large. Further rows go with their reasons alone.
    private static var bytesMax: Int { 1 << 20 }

    package init(_ value: Value) { self.value = value }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        let end = writer.count + Self.bytesMax
        for case (let index, let fields?) in value.fields.enumerated() where writer.count < end {
            writer.write(true)
            for number in [index, fields.count] { writer.writeVarint(number) }
            writer.write(bytes: fields)
        }
        writer.write(false)
        try value.encode(into: &writer)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        var all: [(index: Int, fields: [UInt8])] = []
        while try reader.readFlag() {
            let index = try reader.readCount(of: "rows", max: reader.remaining)
            let count = try reader.readCount(of: "bytes of a finding", max: reader.remaining)
            all.append((index, Array(try reader.readBytes(count: count))))
        }
        var value = try Value(decoding: &reader)
        for (index, fields) in all { value.take(fields, at: index) }
        self.value = value
    }
}

extension Finding {
    fileprivate mutating func take(_ fields: [UInt8]) { self = Finding(fields: fields, reason: reason) ?? self }
}

extension FaultList: FindingCarrier {
    package var fields: [[UInt8]?] { faults.map { $0.finding.fields() } }

    package mutating func take(_ fields: [UInt8], at index: Int) {
        if index < faults.count { faults[index].finding.take(fields) }
    }
}

extension LiveReply: FindingCarrier {
    package var fields: [[UInt8]?] { readings.map { $0.metric.verdict.finding?.fields() } }

    package mutating func take(_ fields: [UInt8], at index: Int) {
        guard index < readings.count, let reason = readings[index].metric.verdict.reason else { return }
        readings[index].metric.verdict = readings[index].metric.verdict.with(Finding(fields: fields, reason: reason))
    }
}

extension ForecastReply: FindingCarrier {
    package var fields: [[UInt8]?] { forecasts.map { $0.finding.fields() } }

    package mutating func take(_ fields: [UInt8], at index: Int) {
        if index < forecasts.count { forecasts[index].finding.take(fields) }
    }
}

extension PeerAlarms: FindingCarrier {
    package var fields: [[UInt8]?] { alarms.map { $0.finding.fields() } }

    package mutating func take(_ fields: [UInt8], at index: Int) {
        if index < alarms.count { alarms[index].finding.take(fields) }
    }
}

extension ReportReply: FindingCarrier {
    package var fields: [[UInt8]?] { report.troubles.prefix(Self.listedMax).map { $0.finding.fields() } }

    package mutating func take(_ fields: [UInt8], at index: Int) {
        if index < report.troubles.count { report.troubles[index].finding.take(fields) }
    }
}
