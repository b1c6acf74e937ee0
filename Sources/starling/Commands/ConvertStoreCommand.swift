import ArgumentParser
import Foundation
import Logging
import Ports
import Store
import Telemetry

/// `starling convert-store`.
struct ConvertStoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "convert-store",
        abstract: "Unpacks an embedded store so that Starling 0.1 or 0.2 can open it, or packs it again.",
        discussion: """
            Nodes pack readings into blocks by themselves, which 0.1 and 0.2 cannot read. '--to rows' undoes that, \
            and needs about 40 bytes of free disk for each reading. The store then keeps rows until a node of 0.1 or \
            0.2 is upgraded again, or until you run '--to blocks'.

            Nodes may run meanwhile. After an interruption, run the command again.

            Examples:
              sudo starling convert-store --to rows
              starling convert-store --to blocks --store sqlite:./data/starling.db
            """)

    @Option(name: .customLong("to"), help: .init("The layout of the readings.", valueName: "layout"))
    var layout: SQLiteStore.Layout

    @OptionGroup var option: BackedUpStore

    func run() async throws {
        let path = try option.embeddedFile(command: "convert-store", otherwise: "PostgreSQL needs no conversion")
        let store = SQLiteStore(path: path, logger: Logger(label: "starling.convert-store"))
        let isInUse = try await SQLiteFlockKeeper(path: path).record().isOpenElsewhere
        _ = try await store.prepare()
        if layout == .blocks, isInUse, try await store.hasOlderNode() {
            throw Failure("a node of Starling 0.1 or 0.2 may be using \(path); upgrade it, or stop all nodes first")
        }
        try await store.begin(layout)
        let bar = StepBar(steps: 1)
        var count = 0
        while let moved = try await store.convertPart() {
            count += moved
            bar.show(count, of: nil, "\(count) readings converted")
        }
        bar.end()
        await store.sweep(for: Self.sweepAfter)
        await store.close()
        StandardOutput.put("All readings of \(path) are in \(layout.rawValue) now.")
        if layout == .rows { StandardOutput.put("Starling 0.1 and 0.2 can open it.") }
        guard let trouble = store.troubles.first else { return }
        throw Failure("some readings were left out: \(trouble.advice)")
    }

    /// How long the file may take to give back room, in microseconds.
    private static let sweepAfter: Int64 = 600_000_000
}

extension SQLiteStore.Layout: ExpressibleByArgument {}
