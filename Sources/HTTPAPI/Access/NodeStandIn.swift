package import Ports

/// Stands in for a node by playing all of its roles.
package protocol NodeStandIn: NodeService, IntakeService, LatestService, FeedService, ArchiveService, JournalService,
    FleetService, PruningService, AlarmListService, ActionService, DeliveryService, NameService, StatusService,
    CareService, ModelService, BrokerService
{}

extension NodeStandIn {
    package var intake: any IntakeService { self }
    package var readings: any LatestService { self }
    package var feed: any FeedService { self }
    package var archive: any ArchiveService { self }
    package var records: any JournalService { self }
    package var fleet: any FleetService { self }
    package var pruning: any PruningService { self }
    package var alarmList: any AlarmListService { self }
    package var actions: any ActionService { self }
    package var deliveries: any DeliveryService { self }
    package var catalogue: any NameService { self }
    package var status: any StatusService { self }
    package var care: any CareService { self }
    package var models: any ModelService { self }
    package var brokers: any BrokerService { self }
}
