/// The protocols that a store implements.
package typealias Store = ReadingStore & PruneStore & KeepStore & SilenceStore & ModelStore & AlertStore & LimitStore
    & FaultStore & NameStore & RecordStore & CareStore & SetupStore & JournalStore
