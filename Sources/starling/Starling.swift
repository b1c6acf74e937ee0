import ArgumentParser

/// The root command. Each subcommand is a thin wrapper in its own file.
@main
struct Starling: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "starling",
        abstract: "Monitors a fleet of IoT devices: accepts, scores, stores and displays their readings.",
        discussion: """
            Examples:
              starling node                                  run a node on 127.0.0.1:8080
              starling simulate --devices 10                 send simulated readings to it
              starling import history.csv                    import past readings
              starling status                                say whether all is well
              starling devices                               list the devices
              starling alarms                                list the current alarms
              starling alarms acknowledge 5c1e09ab           by the number in its message
              starling export "Milk tank 3" > tank.csv       a device's readings
              starling config export > plant.json            limits, names and roles
              starling cluster                               list the members
              starling backup monday.backup                  copy the store of a live flock
              starling evaluate --data ./data                measure detector accuracy
              cluster/up                                     build and start a cluster
            """,
        version: version,
        subcommands: [
            DemoCommand.self, SetupCommand.self, NodeCommand.self, StatusCommand.self, DevicesCommand.self,
            AlarmsCommand.self, LimitsCommand.self, PlacesCommand.self, ChangesCommand.self,
            NamesCommand.self, MutesCommand.self, ReceiversCommand.self, ConfigCommand.self, ImportCommand.self,
            ExportCommand.self, LogCommand.self, KeysCommand.self, SimulateCommand.self, ClusterCommand.self,
            HealthCommand.self,
            ModelsCommand.self, TrainCommand.self, DrainCommand.self, FlockCommand.self, PruneCommand.self,
            AlertsCommand.self, MuteCommand.self, EvaluateCommand.self,
            BackupCommand.self, RestoreCommand.self, SalvageCommand.self, ConvertStoreCommand.self,
            MoveStoreCommand.self, JoinCommand.self, ModbusCommand.self,
        ])

    /// The one source of the version: `cluster/package` asks the program for it.
    static let version = "0.4.0"
}
