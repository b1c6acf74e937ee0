package import Ports
package import Telemetry
import Transport

/// The answer to a peer that asks how this node is.
package struct ReportReply: Hashable, Sendable, WireValue {
    package internal(set) var report: NodeReport

    /// Further troubles are left out, and other nodes see most of them too.
    static let listedMax = 256
    private static let textBytesMax = 4 << 10

    package init(_ report: NodeReport) {
        self.report = report
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.write(string: report.node)
        try report.time.encode(into: &writer)
        writer.write(report.hasLookedAround)
        writer.write(report.makesBackups)
        writer.write(optional: report.lastBackup)
        let troubles = report.troubles.prefix(Self.listedMax)
        writer.writeVarint(troubles.count)
        for trouble in troubles {
            for text in [trouble.key.text, trouble.words] { writer.write(string: text) }
            writer.write(trouble.priority.rawValue)
            for flag in [trouble.haltsWork, trouble.isConfirmed] { writer.write(flag) }
            try (trouble.since ?? report.time).encode(into: &writer)
        }
        writer.writeVarint(report.disks.count)
        for disk in report.disks {
            writer.write(string: disk.folder)
            for number in [disk.size, disk.free, disk.fullIn ?? -1] { writer.write(number) }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        func text() throws(FormatError) -> String { try reader.readString("text", utf8CountMax: Self.textBytesMax) }
        var report = try NodeReport(node: text(), time: Instant(decoding: &reader))
        (report.hasLookedAround, report.makesBackups) = try (reader.readFlag(), reader.readFlag())
        report.lastBackup = try reader.readOptionalInstant()
        for _ in 0..<(try reader.readCount(of: "troubles", max: Self.listedMax)) {
            let (key, words) = try (Metric(unchecked: text()), text())
            var trouble = Trouble(key: key, try AlarmPriority(rawValue: reader.readUInt8()) ?? .high, words)
            (trouble.haltsWork, trouble.isConfirmed) = try (reader.readFlag(), reader.readFlag())
            trouble.since = try Instant(decoding: &reader)
            report.troubles.append(trouble)
        }
        for _ in 0..<(try reader.readCount(of: "disks", max: Self.listedMax)) {
            let (folder, size, free, fullIn) = try (text(), reader.readInt64(), reader.readInt64(), reader.readInt64())
            report.disks.append(
                NodeReport.Disk(folder: folder, size: size, free: free, fullIn: fullIn < 0 ? nil : fullIn))
        }
        self.report = report
    }
}
