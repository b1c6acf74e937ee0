import HTTPTypes
import Ports

/// Every route with its methods, their scopes and their handlers. Routing, keys, `405` with `Allow` and the labels of
/// metrics all follow from these rows. A test compares them with `openapi.json`.
extension Route {
    package static let all: [Route] = [
        forSenders, ofReadings, ofDevices, ofAlarms, ofJournal, ofModels, ofSetup, ofNode,
    ].flatMap(
        \.self)

    static let data = Route("/data", for: .starling, .readings)
    static let dashboard = Route("/", .on(.get, .read, Handlers.getDashboard))
    /// A client that signs in or out has no key yet, or one that is no longer valid.
    static let session = Route(
        "/session", .on(.get, .read, Handlers.getSession), .on(.post, nil, Handlers.postSession),
        .on(.delete, nil, Handlers.deleteSession))
    static let upload = Route("/import", .on(.post, .admin, Handlers.postImport))
    /// The link in a message carries its own signature.
    static let seen = Route("/seen/{token}", .on(.get, nil, Handlers.getSeen), .on(.post, nil, Handlers.postSeen))

    /// The routes that a person of some places may use, as far as the role goes. They see the node through a `PlaceView`.
    static let forPlaces = Set(ofReadings + ofAlarms + ofJournal).union(
        all.filter {
            ["/", "/session", "/openapi.json", "/cluster", "/names", "/roles", "/audit"].contains($0.template)
                || ["/devices", "/assets/", "/manual"].contains(where: $0.template.hasPrefix)
        })

    private static let forSenders: [Route] = [
        data,
        Route("/write", alsoBelow: "/influx", for: .influx, .readings),
        Route("/api/v2/write", alsoBelow: "/influx", for: .influx, .readings),
        Route("/api/v3/write_lp", alsoBelow: "/influx", for: .influx, .readings),
        Route("/ping", alsoBelow: "/influx", for: .influx, .on(.get, nil, Handlers.getPing)),
        Route(
            "/query", alsoBelow: "/influx", for: .influx, .on(.get, .ingest, Handlers.answerQuery),
            .on(.post, .ingest, Handlers.answerQuery)),
        Route("/influx/health", for: .influx, .on(.get, nil, Handlers.getInfluxHealth)),
        Route("/api/v1/write", for: .prometheus, .readings),
        Route("/v1/metrics", for: .otlp, .readings),
        Route("/ingest/ttn", for: .webhooks, .readings),
        Route("/ingest/chirpstack", for: .webhooks, .readings),
        Route("/ingest/ecowitt", for: .webhooks, .readings),
        Route("/ingest/json", for: .webhooks, .readings),
    ]

    private static let ofReadings: [Route] = [
        Route("/latest", .on(.get, .read, Handlers.getLatest)),
        Route("/history", .on(.get, .read, Handlers.getHistory), .on(.delete, .admin, Handlers.deleteHistory)),
        Route("/history/remove", .on(.post, .admin, Handlers.postRemove)),
        Route("/history/durations", .on(.get, .read, Handlers.getDurations)),
        Route("/stream", .on(.get, .read, Handlers.getStream)),
        Route("/usual", .on(.get, .read, Handlers.getUsual)),
        Route("/anomalies", .on(.get, .read, Handlers.getAnomalies)),
        Route("/rejected", .on(.get, .read, Handlers.getRejected)),
        Route("/metrics/readings", .on(.get, .read, Handlers.getReadingMetrics)),
    ]

    private static let ofDevices: [Route] = [
        Route("/devices", .on(.get, .read, Handlers.getDevices)),
        Route(
            "/devices/{device_id}", .on(.get, .read, Handlers.getDevice), .on(.patch, .operate, Handlers.patchDevice),
            .on(.delete, .admin, Handlers.deleteDevice)),
        Route("/devices/{device_id}/metrics/{type}", .on(.patch, .operate, Handlers.patchMetric)),
        Route("/devices/{device_id}/restore", .on(.post, .admin, Handlers.postRestore)),
        Route("/devices/{device_id}/retire", .on(.post, .admin, Handlers.postRetire)),
        Route("/devices/{device_id}/relearn", .on(.post, .operate, Handlers.postRelearn)),
        Route("/devices/{device_id}/replace", .on(.post, .operate, Handlers.postReplace)),
        Route("/names", .on(.get, .read, Handlers.getNames), .on(.post, .operate, Handlers.postNames)),
        Route("/roles", .on(.get, .read, Handlers.getRoles)),
        Route("/audit", .on(.get, .read, Handlers.getAudit)),
        Route("/prune", .on(.get, .read, Handlers.getPrune)),
        Route("/prune/approve", .on(.post, .admin, Handlers.postApprove)),
        // Keeping a device loses nothing, but releasing it lets the pruner delete its readings.
        Route(
            "/prune/refuse", .on(.post, .operate, Handlers.changeRefusal), .on(.delete, .admin, Handlers.changeRefusal)),
    ]

    /// The ids of alarms from webhooks and `/anomalies` contain slashes.
    private static let ofAlarms: [Route] = [
        Route("/alarms", .on(.get, .read, Handlers.getAlarms)),
        Route("/alarms/load", .on(.get, .read, Handlers.getAlarmLoad)),
        Route("/alarms/{id...}/related", .on(.get, .read, Handlers.getRelated)),
        Route("/alarms/{id...}/acknowledge", .on(.post, .operate, Handlers.postAcknowledge)),
        Route("/alarms/{id...}/unacknowledge", .on(.post, .operate, Handlers.postUnacknowledge)),
        Route("/alarms/{id...}/shelve", .on(.post, .operate, Handlers.postShelve)),
        Route("/alarms/{id...}/unshelve", .on(.post, .operate, Handlers.postUnshelve)),
        Route("/alarms/{id...}/accept", .on(.post, .operate, Handlers.postAccept)),
        Route("/alarms/{id...}/reopen", .on(.post, .operate, Handlers.postReopen)),
        Route("/limits", .on(.get, .read, Handlers.getLimits)),
        Route("/limits/{id}", .on(.put, .operate, Handlers.putLimit), .on(.delete, .operate, Handlers.deleteLimit)),
        Route("/mute", .on(.post, .admin, Handlers.postMute), .on(.delete, .admin, Handlers.deleteMute)),
        Route("/mutes", .on(.get, .read, Handlers.getMutes)),
        Route("/receivers", .on(.get, .read, Handlers.getReceivers)),
        seen,
    ]

    private static let ofJournal: [Route] = [
        Route("/report", .on(.get, .read, Handlers.getReport)),
        Route("/history/strike", .on(.get, .read, Handlers.getStrikes), .on(.post, .operate, Handlers.postStrike)),
        Route("/history/strike/{id}", .on(.delete, .operate, Handlers.deleteStrike)),
        Route("/notes", .on(.get, .read, Handlers.getNotes), .on(.post, .operate, Handlers.postNote)),
        Route("/notes/{id}", .on(.delete, .operate, Handlers.deleteNote)),
        Route("/work", .on(.get, .read, Handlers.getWork), .on(.post, .operate, Handlers.postWork)),
        Route("/work/{id}", .on(.delete, .operate, Handlers.deleteWork)),
        Route("/views", .on(.get, .read, Handlers.getViews), .on(.post, .operate, Handlers.postView)),
        Route("/views/{id}", .on(.delete, .operate, Handlers.deleteView)),
    ]

    private static let ofSetup: [Route] = [
        Route(
            "/receivers/{name}", .on(.put, .admin, Handlers.putReceiver), .on(.delete, .admin, Handlers.deleteReceiver)),
        Route("/receivers/{name}/test", .on(.post, .admin, Handlers.postReceiverTest)),
        Route(
            "/broker", .on(.get, .admin, Handlers.getBroker), .on(.put, .admin, Handlers.putBroker),
            .on(.delete, .admin, Handlers.deleteBroker)),
        Route("/broker/test", .on(.post, .admin, Handlers.postBrokerTest)),
        Route(
            "/modbus/links", .on(.get, .admin, Handlers.getModbusLinks), .on(.post, .admin, Handlers.postModbusLinks),
            .on(.delete, .admin, Handlers.deleteModbusLink)),
        Route("/modbus/probe", .on(.post, .admin, Handlers.postModbusProbe)),
        upload,
        Route("/people", .on(.get, .admin, Handlers.getPeople), .on(.post, .admin, Handlers.postPerson)),
        Route("/people/{name}", .on(.patch, .admin, Handlers.patchPerson), .on(.delete, .admin, Handlers.deletePerson)),
        Route("/people/{name}/invitation", .on(.post, .admin, Handlers.postReset)),
        Route("/people/{name}/sessions", .on(.delete, .admin, Handlers.deleteSessions)),
        // The link's secret stands in for a key.
        Route("/invitation/{token}", .on(.get, nil, Handlers.getInvitation), .on(.post, nil, Handlers.postInvitation)),
        Route("/keys", .on(.get, .admin, Handlers.getKeys), .on(.post, .admin, Handlers.postKey)),
        Route("/keys/{name}", .on(.delete, .admin, Handlers.deleteKey)),
    ]

    private static let ofModels: [Route] = [
        Route("/models", .on(.get, .read, Handlers.getModels)),
        Route("/models/{type}", .on(.get, .read, Handlers.getModel), .on(.put, .admin, Handlers.putModel)),
        Route("/models/{type}/train", .on(.post, .admin, Handlers.postTrain)),
        Route("/models/{type}/activate", .on(.post, .admin, Handlers.postActivate)),
        Route("/models/{type}/shadow", .on(.get, .read, Handlers.getShadow), .on(.post, .admin, Handlers.postShadow)),
        Route("/models/{type}/rollback", .on(.post, .admin, Handlers.postRollback)),
    ]

    private static let ofNode: [Route] = [
        dashboard,
        session,
        Route("/assets/{version}/{file...}", .on(.get, .read, Handlers.getAsset)),
        Route("/manual", .on(.get, .read, Handlers.getManualStart)),
        Route("/manual/{file...}", .on(.get, .read, Handlers.getManual)),
        Route("/openapi.json", .on(.get, .read, Handlers.getOpenAPI)),
        Route("/cluster", .on(.get, .read, Handlers.getCluster)),
        Route("/system", .on(.get, .read, Handlers.getSystem)),
        Route("/mqtt", .on(.get, .read, Handlers.getMQTT)),
        Route("/mqtt/listen", .on(.post, .admin, Handlers.postListen)),
        Route("/modbus", .on(.get, .read, Handlers.getModbus)),
        Route("/metrics", .on(.get, .read, Handlers.getMetrics)),
        Route("/health", .on(.get, nil, Handlers.getHealth)),
        Route("/livez", .on(.get, nil, Handlers.getLiveness)),
        Route("/readyz", .on(.get, nil, Handlers.getReadiness)),
    ]
}
