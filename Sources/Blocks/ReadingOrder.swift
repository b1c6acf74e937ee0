/// Puts readings into the order of the store.
package enum ReadingOrder {
    package typealias Key = (series: Int64, time: Int64, value: Double)

    /// Each pass of the sort by series takes this many bits of their numbers.
    private static let digitBits: UInt64 = 11

    /// The indices of keys by series, time and value. Of two duplicates the first stays.
    ///
    /// A series' readings mostly come in order, so the time taken is mostly linear.
    package static func indices(of keys: [Key]) -> [UInt32] {
        var order = orderBySeries(keys)
        func precedes(_ one: UInt32, _ other: UInt32) -> Bool {
            (keys[Int(one)].time, keys[Int(one)].value) < (keys[Int(other)].time, keys[Int(other)].value)
        }
        var (start, kept) = (0, 0)
        while start < order.count {
            var (end, isInOrder) = (start + 1, true)
            while end < order.count, keys[Int(order[end])].series == keys[Int(order[start])].series {
                isInOrder = isInOrder && precedes(order[end - 1], order[end])
                end += 1
            }
            if !isInOrder { order.replaceSubrange(start..<end, with: order[start..<end].sorted(by: precedes)) }
            for index in start..<end where isInOrder || index == start || precedes(order[kept - 1], order[index]) {
                order[kept] = order[index]
                kept += 1
            }
            start = end
        }
        order.removeLast(order.count - kept)
        return order
    }

    /// A stable radix sort.
    private static func orderBySeries(_ keys: [Key]) -> [UInt32] {
        let (low, high) = keys.reduce((Int64.max, Int64.min)) { (min($0.0, $1.series), max($0.1, $1.series)) }
        var order = Array(0..<UInt32(keys.count))
        guard low < high else { return order }
        let (span, mask) = (UInt64(bitPattern: high &- low), UInt64(1) << digitBits - 1)
        var sorted = order
        for shift in stride(from: 0, to: UInt64(span.bitWidth - span.leadingZeroBitCount), by: Int(digitBits)) {
            func digit(_ key: Key) -> Int { Int(UInt64(bitPattern: key.series &- low) &>> shift & mask) }
            var next = [UInt32](repeating: 0, count: Int(min(span &>> shift, mask)) + 2)
            for key in keys { next[digit(key) + 1] += 1 }
            for digit in 1..<next.count { next[digit] += next[digit - 1] }
            for index in order {
                let digit = digit(keys[Int(index)])
                sorted[Int(next[digit])] = index
                next[digit] += 1
            }
            swap(&order, &sorted)
        }
        return order
    }
}
