/// A fixed number of figures that take no memory beside their owner.
struct Row<let count: Int, Figure: RowFigure>: Hashable, Sendable {
    /// An unknown figure is infinite, because NaN would equal nothing.
    private var figures = InlineArray<count, Figure>(repeating: .infinity)

    /// The figures that are known among some places.
    @inline(__always) func known(_ places: Range<Int> = 0..<count) -> [Double] {
        var known: [Double] = []
        known.reserveCapacity(places.count)
        for place in places where figures[place].isFinite { known.append(Double(figures[place])) }
        return known
    }

    /// Moves all figures back by some places, which leaves those unknown.
    mutating func age(by places: Int) {
        for place in (0..<count).reversed() { figures[place] = place >= places ? figures[place - places] : .infinity }
    }

    subscript(index: Int) -> Double? {
        @inline(__always) get { figures[index].isFinite ? Double(figures[index]) : nil }
        set {
            let most = min(Double(Figure.greatestFiniteMagnitude), EWMAResidual.magnitudeMax)
            figures[index] = newValue.map { Figure(EWMAResidual.clipped($0, to: most)) } ?? .infinity
        }
    }

    static func == (one: Self, other: Self) -> Bool { (0..<count).allSatisfy { one[$0] == other[$0] } }

    func hash(into hasher: inout Hasher) { for index in 0..<count { hasher.combine(self[index]) } }

    /// Any bits are a figure, or an unknown one. All processors that Starling runs on are little-endian.
    mutating func code(with coder: inout some StateCoder) {
        withUnsafeMutableBytes(of: &figures) { coder.code(bytes: $0) }
    }
}

typealias RowFigure = BinaryFloatingPoint & Sendable & BitwiseCopyable

extension [Double] {
    /// Both are 0 without elements.
    var median: Double { MetricBaseline.quantile(0.5, of: sorted()) }
    var mean: Double { reduce(0, +) / Double(Swift.max(1, count)) }
}

extension Float {
    /// A number that the stored state can hold.
    init(bounded value: Double) { self = value.isNaN ? 0 : Float(EWMAResidual.bounded(value)) }
}
