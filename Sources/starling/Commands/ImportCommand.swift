import ArgumentParser
import Formats
import Foundation
import Logging
import Telemetry

/// `starling import`.
struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Imports past readings from CSV, TSV and .xlsx files.",
        discussion: """
            A file has a column for each metric, or columns for device, metric, time and value, and may be gzip. The \
            command recognises encoding, separator, title lines, dates and numbers. It reads all files before it sends \
            anything, and stops with the name of an option if one is ambiguous. Readings are sent oldest first and raise \
            no alerts, unless they are recent or continue a live series. Repeating an import stores nothing twice.

            \(ClientAccess.help)

            Examples:
              starling import --dry-run cold-room.csv
              starling import --device tank-1 --time-zone Europe/Berlin 2026-*.csv.gz
              starling import --value-column 'Temp=temperature' cold-room.csv
              starling import --undo --device tank-1 wrong.csv
              unzip -p export.zip | starling import --device press-7 -
            """)

    @Argument(help: .init("The files, or - for standard input.", valueName: "file"))
    var paths: [String]

    @Flag(help: "Show how the files are understood, and send nothing.")
    var dryRun = false

    @Flag(help: "Delete what the import of these files added. Give the options of the import, and an admin key.")
    var undo = false

    @Flag(help: "With --undo: delete every stored reading that equals one in the files, also if a device sent it.")
    var allEqual = false

    @Option(
        help: .init(
            "The device's id or name (default: its column, or the file's name), or one of several to select.",
            valueName: "device-id"))
    var device: String?

    @Option(
        help: .init("Name the metric (default: its column or heading), or select one of several.", valueName: "metric"))
    var type: String?

    @Flag(help: "Import a file even if more than a tenth of it cannot be read, or an hour does not fit its zone.")
    var skipBadRows = false

    @Option(name: [.long, .customLong("server")], help: NodeClient.urlHelp)
    var url = NodeClient.defaultURL

    @OptionGroup(title: FileOptions.title) var file: FileOptions

    func validate() throws {
        _ = try file.options(for: .importing, device: device, type: type)
        _ = try server()
        if allEqual, !undo { throw ValidationError("--all-equal needs --undo") }
    }

    func run() async throws {
        var options = try file.options(for: .importing, device: try await deviceID(), type: type)
        (options.span, options.skipsBadRows) = (HistoryFiles.importableSpan, skipBadRows)
        let zone = TimeZone.current
        if zone.secondsFromGMT() != 0 || zone.nextDaylightSavingTimeTransition != nil {
            options.machineZone = zone.identifier
        }
        var sorter = ReadingSorter()
        let nameless = dryRun ? DeviceID("one device (name it with --device)") : nil
        let files = try HistoryFiles(paths, options, nameless: nameless) { if !dryRun { try sorter.add($0) } }
        files.tellProblems()
        try files.checkNotEmpty()
        StandardOutput.put(files.understanding)
        if !skipBadRows { try files.checkMostlyRead() }
        guard !dryRun else { return }
        if undo { return try await remove(sorter.finish(), of: files) }
        try await send(sorter.finish(), of: files, mayJoin: options.namesMetrics)
    }

    /// The id of the node's device that has exactly the name in `--device`. Any other text is an id, since an import may
    /// start a device. A dry run asks no node, and with `--device-column` the text selects rows of the file.
    private func deviceID() async throws -> String? {
        guard let device, !dryRun, file.deviceColumn == nil else { return device }
        let url = try server().base
        // A key that may only send cannot read names. If the node is away, the import itself reports that.
        let named: [DeviceLookup.Named] = (try? await NodeClient.list("/names", from: url)) ?? []
        guard named.contains(where: { $0.name == device }) else { return device }
        return try await DeviceLookup.id(of: device, at: url)
    }

    private func remove(_ readings: SortedReadings, of files: HistoryFiles) async throws {
        var undo = ImportUndo(readings, of: files, at: try server().base)
        undo.takesAllEqual = allEqual
        let done = try await undo.perform()
        StandardOutput.put("Deleted \(done.deleted) of the \(files.extent.count) readings in the files.")
        if done.kept > 0 {
            StandardOutput.put(
                "Kept \(done.kept) that this import is not known to have added, or that another import brought too.")
            if done.announced {
                StandardError.put("If another import of these readings was stopped, undo that one too.")
            }
        }
        if let warning = done.warning { throw Failure("\(warning). Then run the command again") }
        if done.kept > 0, !done.announced {
            let advice =
                "Give the same options as for the import, or add --all-equal to delete these readings whoever sent them"
            guard done.deleted > 0 else { throw Failure("the node has no note of this import. \(advice)") }
            StandardError.put("The node has no note of this import. \(advice).")
        }
        guard done.deleted > 0 else {
            if done.kept > 0 { return }
            throw Failure("the node has none of them. Give the same options as for the import, also --time-zone")
        }
        if undo.takesAllEqual {
            StandardError.put(
                "The node may have deleted equal readings of other senders. Importing the files brings them back."
            )
        }
        StandardError.put("If a series has learned from them, relearn it on its device's page.")
    }

    private func server() throws -> ServerAddress {
        if let server = ServerAddress(url) { return server }
        throw ValidationError("--url '\(ShownText.harmless(url))' is not a URL such as \(NodeClient.localURL)")
    }

    private func send(_ readings: SortedReadings, of files: HistoryFiles, mayJoin: Bool) async throws {
        let server = try server()
        StandardError.bootstrapLogging(level: .info, isJSON: false)
        let units = try await ImportedUnits.missing(
            of: files.entries.compactMap(\.self), at: server.base, mayJoin: mayJoin)
        await ImportWarnings.warnOfRetention(from: files.extent.first, at: server.base)
        await ImportWarnings.warnOfLookalikes(files.entries.compactMap { $0?.series }, at: server.base)
        var undo = ImportUndo(readings, of: files, at: server.base)
        try await undo.prepare()
        let run = SendingRun(label: "starling.import")
        let replay = try await run.replay(readings, of: files, isImport: true, to: [server])
        let counts = run.ledger.counts
        if counts.buffered > 0 {
            let cause =
                replay.failure.map { " (\(server): \($0)). Check the node, --url and \(ClientAccess.keyVariable)" }
                ?? ""
            throw Failure(
                "stopped after \(counts.sent) of \(counts.produced) readings\(cause). Run the command again to finish")
        }
        StandardOutput.put(
            ShownText(
                trustedText: ProgressLine.summary(ofImport: counts, skipped: files.skippedCount, seconds: run.seconds)))
        guard counts.rejected == 0 else {
            throw Failure(
                "\(counts.rejected) readings were rejected by \(run.ledger.lastError ?? server.base). Then run the command again"
            )
        }
        try await ImportedUnits.set(units, at: server.base)
        StandardError.put(
            "If the nodes have --delete-after, a device that never reports again is deleted with its history.")
    }
}
