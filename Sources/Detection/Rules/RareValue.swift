/// A contact shows the value that it hardly ever has.
enum RareValue: Rule {
    @inline(__always)
    static func check(_ seen: SeriesPicture.Observation, _ picture: borrowing SeriesPicture) -> Evidence? {
        guard seen.isRare else { return nil }
        return Evidence(cause: .far, reason: .rare(value: picture.value), direction: picture.value - picture.mean)
    }
}
