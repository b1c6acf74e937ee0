import Alerting
import Plant
import Platform
import Ports
import Telemetry

/// Keeps the alerting node's flags in the plant, and puts the watches of `FormerSettings` on record.
struct LateReview: Sendable {
    /// Short, because a node may run with its flags for less than a second.
    private static let startPeriod = Duration.milliseconds(10)
    private static let startLooksMax = 1_000
    private static let period = Duration.seconds(1)

    let keeper: PlantKeeper
    let audience: NodeAudience
    let queue: SerialQueue
    /// Nil while the node is not ready.
    let isInCharge: @Sendable () -> Bool?
    let inventory: @Sendable () async -> Inventory

    /// A node compares flags once when it takes charge, so that two with different ones do not write by turns.
    func run() async {
        let own = audience.ofFlags.asFlags
        for _ in 0..<Self.startLooksMax where isInCharge() == nil {
            if keeper.plant.isKnown, keeper.plant.all(AlertFlags.self).isEmpty, await !note(own) { break }
            guard (try? await Task.sleep(for: Self.startPeriod)) != nil else { return }
        }
        var (isNoted, isCompared) = (false, false)
        repeat {
            if isInCharge() != true || !keeper.plant.isKnown {
                (isNoted, isCompared) = (false, false)
            } else if !isNoted {
                isNoted = await note(own)
            } else if await settle(FormerSettings(in: keeper.plant, own: isCompared ? nil : own)) {
                isCompared = true
            }
        } while await Metronome.doze(for: Self.period, if: isCompared)
    }

    private func note(_ flags: AlertFlags) async -> Bool {
        (try? await keeper.change(by: nil) { $0.set(flags) }) != nil
    }

    private func settle(_ former: FormerSettings) async -> Bool {
        guard !former.isEmpty else { return true }
        guard (try? await keeper.book.sync()) != nil else { return false }
        let listed = keeper.plant.limitIndex.isEmpty ? Inventory() : await inventory()
        guard listed.isWhole else { return false }
        let losses = await queue.run { former.losses(in: listed, hearing: audience.hearing(in:under:)) }
        return (try? await keeper.change(by: nil) { former.settle(losses, in: &$0) }) != nil
    }
}
