import Alerting
import Core
import Detection
import Ports
import Telemetry
import Testing

/// The live feed is silent, and only polls tell the sender how a broken limit goes on.
struct OwnersWordTests {
    private func warmSite() -> SiteBench {
        var site = SiteBench(AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 8, patience: 0))
        site.sender.core.valueLimits = site.owner.models.limits
        site.hear(12)
        return site
    }

    /// - Returns: Whether an end is sent within five minutes.
    private func ends(_ site: inout SiteBench, storeShowsEnd: Bool, ownerAnswers: Bool = true) throws -> Bool {
        let (alert, owner) = (try #require(site.alarm?.alert), site.owner)
        return (0..<30).contains { _ in
            site.sender.wait(10)
            site.sender.answerLook { look in
                look.episodes = [alert.episode.with(end: storeShowsEnd ? owner.time() : nil)]
                look.conditions =
                    ownerAnswers
                    ? SeriesConditions(of: look.questioned, owner.names, at: owner.time()) { _ in owner.slot }
                    : SeriesConditions(isWhole: false)
            }
            site.store()
            return site.sender.deliverAll().contains { $0.hasSuffix("/end") }
        }
    }

    @Test(arguments: [true, false]) func theStoreAloneEndsNoAlarm(ownerAnswers: Bool) throws {
        var site = warmSite()
        #expect(try !ends(&site, storeShowsEnd: true, ownerAnswers: ownerAnswers))
    }

    @Test(arguments: [true, false]) func aRemovalEndsItWithoutAFurtherReading(isOfLimit: Bool) throws {
        var site = warmSite()
        if isOfLimit { site.sender.core.valueLimits = LimitIndex() } else { site.owner.removeFormula(of: "t") }
        #expect(try ends(&site, storeShowsEnd: false))
        #expect(site.alarm?.ending == .unwatched)
    }

    @Test func aWiderLimitEndsItAndTheFormerOneBringsItBack() throws {
        var site = warmSite()
        let (narrow, first) = (site.owner.models.limits, try #require(site.alarm?.alert.episode))
        let wide = LimitIndex([AlarmLimit(id: "l", metric: Metric(unchecked: "t"), low: nil, high: 30)])
        (site.owner.models.limits, site.sender.core.valueLimits) = (wide, wide)
        site.owner.wait(30)
        #expect(try ends(&site, storeShowsEnd: false) && site.alarm?.ending == .unwatched)
        site.sender.core.valueLimits = narrow
        site.sender.wait(60)
        site.sender.answerLook()
        site.sender.wait(60)
        site.sender.give(.heard([first.with(id: "live", start: site.sender.time, end: nil)]))
        let stored = first.with(id: "stored", start: first.start.advanced(byMicroseconds: 2), end: nil)
        site.sender.answerLook { $0.episodes = [stored] }
        site.sender.wait(3)
        site.store()
        #expect(site.sender.answerPosts().map(\.key.alert) == [first.id])
    }

    @Test(arguments: [true, false], [0, 86_400] as [Int64]) func theOwnerEndsIt(storeShowsEnd: Bool, step: Int64) throws
    {
        var site = warmSite()
        site.owner.offset -= step
        site.owner.hear(4)
        #expect(try ends(&site, storeShowsEnd: storeShowsEnd))
    }
}
