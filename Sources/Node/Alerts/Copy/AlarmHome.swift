import Alerting
import Logging
import Platform
import Ports
import Synchronization

/// Holds a node's `AlarmCopy`, and saves it in the data folder.
actor AlarmHome {
    nonisolated let copy: Mutex<AlarmCopy>
    private let logger: Logger
    private var file: ParcelFile?
    /// What the file has.
    private var saved: (position: Int, isWhole: Bool)
    private var isFailing = false
    private let queue = SerialQueue("alarm-copy")

    nonisolated var unownedExecutor: UnownedSerialExecutor { queue.asUnownedSerialExecutor() }

    init(folder: String?, logger: Logger) {
        var (file, copy) = (folder.map { ParcelFile(path: $0 + "/alarms") }, AlarmCopy())
        for parcel in file?.read({ try AlarmParcel(decoding: &$0) }) ?? [] { copy.load(parcel) }
        if file?.isDamaged == true { LocalCopy.warn(ofUnreadable: "alarms", logger) }
        self.file = file
        self.logger = logger
        saved = (copy.position, copy.isWhole)
        self.copy = Mutex(copy)
    }

    /// - Parameter anew: Writes the whole file, so that forgotten rows leave it.
    /// - Returns: false if the disk refuses.
    @discardableResult
    func save(anew: Bool = false) -> Bool {
        let copy = copy.withLock { $0 }
        guard anew || isFailing || saved != (copy.position, copy.isWhole) else { return true }
        do {
            let news = anew || isFailing ? nil : copy.news(after: saved.position).bytes
            try file?.save(news: news) { copy.news(after: 0).bytes }
            (saved, isFailing) = ((copy.position, copy.isWhole), false)
        } catch {
            if !exchange(&isFailing, with: true) { LocalCopy.warn(ofUnsaved: "alarms", error, logger) }
        }
        return !isFailing
    }
}
