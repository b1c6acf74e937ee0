package import Telemetry

/// Turns bodies of the InfluxDB line protocol into columns of readings. A bad line rejects only itself.
package struct LineParser: Sendable {
    let rules: TagRules
    let database: String
    let precision: LinePrecision
    let merges: MergeWatch?

    /// - Parameter database: The device of lines whose tags name none.
    package init(
        rules: TagRules = TagRules(), database: String, precision: LinePrecision = .auto, merges: MergeWatch? = nil
    ) {
        self.merges = merges
        self.rules = rules
        self.database = database
        self.precision = precision
    }

    /// The parameters are those of `ReadingParser.parse`. The batch may be empty.
    /// - Returns: nil if the body has more bytes, readings or names than `LineLimits` allows.
    package func parse(
        _ body: UnsafeRawBufferPointer, receivedAt: Instant, through gate: any ReadingGate = OpenGate(),
        stamp: () -> Instant
    ) -> ParsedReadings? {
        guard body.count <= LineLimits.bodyBytesMax else { return nil }
        return withoutActuallyEscaping(stamp) { stamp in
            var assembler = LineAssembler(
                self, into: ReadingCollector(byteCount: body.count, receivedAt: receivedAt, gate: gate, stamp: stamp))
            var scanner = LineScanner(ReadingParser.withoutByteOrderMark(body))
            var line = LineScanner.Line()
            while scanner.next(into: &line) {
                assembler.accept(line)
                if assembler.isOverLimit { return nil }
            }
            return assembler.finish()
        }
    }
}
