import Telemetry

/// The values of readings, bit for bit.
///
/// Most sensors send decimals, so a series' values become whole numbers: 21.53 is 2153 with two places. The column holds
/// their differences, divided by their common factor. A value that the places do not give back exactly also gets the
/// difference of the bit patterns, as in ALP (Afroozeh, Kuffó and Boncz, 2023). A series without short decimals is stored
/// as bits, each value XORed with the one before.
enum ValueColumn {
    /// Every power here is exact as a `Double`, and so is every whole number up to `wholeMax`.
    private static let powers: [Double] = (0...18).map { Double((0..<$0).reduce(Int64(1)) { power, _ in power * 10 }) }
    private static let wholeMax = 1e15
    /// Stands in place of the number of places for a series that is stored as bits.
    private static let asBits: UInt8 = 255
    /// The places are chosen from about this many values.
    private static let sampleCount = 32
    /// An inexact value takes as many bits as this many more places for one value.
    private static let inexactCost = 17
    /// A series with fewer readings has no common factor in the column.
    private static let factoredCountMin = 16

    static func write(_ rows: ArraySlice<StoredReading>, _ segments: [Range<Int>], to output: inout ByteWriter) {
        var usual = asBits
        let allPlaces = segments.map { segment in
            if !need(usual, rows, segment) { usual = places(for: rows[segment]) }
            return usual
        }
        output.write(bytes: allPlaces)
        var (bits, steps, corrections): ([UInt64], [Int64], [(index: Int, by: Int64)]) = ([], [], [])
        var (last, lastBits): (Int64, UInt64) = (0, 0)
        for (segment, places) in zip(segments, allPlaces) {
            guard places != asBits else {
                for index in segment { bits.append(exchange(&lastBits, with: rows[index].value.bitPattern) ^ lastBits) }
                continue
            }
            let power = powers[Int(places)]
            steps.removeAll(keepingCapacity: true)
            for index in segment {
                let value = rows[index].value
                let scaled = (value * power).nearestWhole
                let whole = abs(scaled) <= wholeMax ? Int64(scaled) : last
                let miss = value.bitPattern &- (Double(whole) / power).bitPattern
                if miss != 0 { corrections.append((index - rows.startIndex, Int64(bitPattern: miss))) }
                steps.append(whole - exchange(&last, with: whole))
            }
            write(steps, to: &output)
        }
        BytePlanes.write(bits, to: &output)
        output.writeVarint(corrections.count)
        var place = 0
        for correction in corrections {
            output.writeVarint(correction.index - exchange(&place, with: correction.index))
            output.writeSignedVarint(correction.by)
        }
    }

    private static func write(_ steps: [Int64], to output: inout ByteWriter) {
        output.writeSignedVarint(steps[0])
        var factor: Int64 = 0
        if steps.count >= factoredCountMin {
            for step in steps.dropFirst() where factor != 1 {
                var rest = abs(step)
                while rest != 0 { (factor, rest) = (rest, factor % rest) }
            }
            output.writeSignedVarint(max(1, factor))
        }
        for step in steps.dropFirst() { output.writeSignedVarint(factor > 1 ? step / factor : step) }
    }

    /// Whether all values of a short series have so many places, and one has no fewer. Neighbours mostly agree in that,
    /// which saves the search.
    private static func need(_ places: UInt8, _ rows: ArraySlice<StoredReading>, _ segment: Range<Int>) -> Bool {
        guard places != asBits, segment.count < 2 * sampleCount else { return false }
        let power = powers[Int(places)]
        var needsLast = places == 0
        for index in segment {
            let scaled = (rows[index].value * power).nearestWhole
            guard abs(scaled) <= wholeMax, scaled / power == rows[index].value else { return false }
            needsLast = needsLast || Int64(scaled) % 10 != 0
        }
        return needsLast
    }

    /// The number of places that takes the least room.
    private static func places(for rows: ArraySlice<StoredReading>) -> UInt8 {
        guard rows.count > 1 else { return UInt8(places(of: rows[rows.startIndex].value) ?? Int(asBits)) }
        return withUnsafeTemporaryAllocation(of: Int.self, capacity: powers.count) { needing in
            needing.initialize(repeating: 0)
            var (count, exact) = (0, 0)
            for index in stride(from: rows.startIndex, to: rows.endIndex, by: max(1, rows.count / sampleCount)) {
                count += 1
                if let places = places(of: rows[index].value) { needing[places] += 1 }
            }
            var best = (places: asBits, cost: Int.max)
            for places in powers.indices {
                exact += needing[places]
                let cost = places * count + inexactCost * (count - exact)
                if 2 * exact >= count, cost < best.cost { best = (UInt8(places), cost) }
            }
            return best.places
        }
    }

    private static func places(of value: Double) -> Int? {
        for (places, power) in powers.enumerated() {
            let scaled = (value * power).nearestWhole
            guard abs(scaled) <= wholeMax else { return nil }
            if scaled / power == value { return places }
        }
        return nil
    }

    static func read(
        _ input: inout ByteReader, _ segments: [Range<Int>], into rows: inout [StoredReading]
    ) throws(FormatError) {
        let allPlaces = try input.readBytes(count: segments.count)
        var (last, asBitsIndices): (Int64, [Int]) = (0, [])
        for (segment, places) in zip(segments, allPlaces) {
            guard places != asBits else {
                asBitsIndices += segment
                continue
            }
            guard places < powers.count else { throw .invalid(what: "number of places") }
            let power = powers[Int(places)]
            last &+= try input.readSignedVarint()
            rows[segment.lowerBound].value = Double(last) / power
            let factor = segment.count >= factoredCountMin ? try input.readSignedVarint() : 1
            for index in segment.dropFirst() {
                last &+= try input.readSignedVarint() &* factor
                rows[index].value = Double(last) / power
            }
        }
        var lastBits: UInt64 = 0
        for (index, bits) in zip(asBitsIndices, try BytePlanes.read(asBitsIndices.count, from: &input)) {
            lastBits ^= bits
            rows[index].value = Double(bitPattern: lastBits)
        }
        var place = 0
        for _ in 0..<(try input.readCount(of: "corrections", max: rows.count)) {
            place += try input.readCount(of: "readings before a correction", max: rows.count - 1 - place)
            let miss = UInt64(bitPattern: try input.readSignedVarint())
            rows[place].value = Double(bitPattern: rows[place].value.bitPattern &+ miss)
        }
    }
}

extension Double {
    /// Rounds a number below 2⁵¹ without the call of a library: the sum has no bits for a fraction. A larger one stays large.
    var nearestWhole: Double { (self + 0x1.8p52) - 0x1.8p52 }
}

/// Numbers of eight bytes, written as all first bytes, then all second bytes, and so on. Bytes that seldom change then lie
/// together.
enum BytePlanes {
    static func write(_ numbers: [UInt64], to output: inout ByteWriter) {
        for shift in stride(from: 0 as UInt64, to: 64, by: 8) {
            for number in numbers { output.write(UInt8(truncatingIfNeeded: number &>> shift)) }
        }
    }

    static func read(_ count: Int, from input: inout ByteReader) throws(FormatError) -> [UInt64] {
        var numbers = [UInt64](repeating: 0, count: count)
        for shift in stride(from: 0 as UInt64, to: 64, by: 8) {
            let plane = try input.readBytes(count: count)
            for index in 0..<count { numbers[index] |= UInt64(plane[index]) &<< shift }
        }
        return numbers
    }
}
