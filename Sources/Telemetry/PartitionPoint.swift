extension RandomAccessCollection {
    /// Binary search for the first element that fails `isBefore`. All elements that satisfy it must come first.
    @inlinable package func partitionPoint(where isBefore: (Element) -> Bool) -> Index {
        var low = startIndex
        var count = count
        while count > 0 {
            let half = count / 2
            let middle = index(low, offsetBy: half)
            if isBefore(self[middle]) {
                low = index(after: middle)
                count -= half + 1
            } else {
                count = half
            }
        }
        return low
    }
}
