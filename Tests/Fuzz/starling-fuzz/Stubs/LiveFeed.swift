/// A stub with the one constant needed from the real `LiveFeed`, which depends on the whole node.
enum LiveFeed {
    static let keptMax = 20_000
}
