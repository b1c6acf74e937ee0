/// The protocols that a store implements.
package typealias Store = ReadingStore & PruneStore & KeepStore & SilenceStore & ModelStore & AlertStore
    & FaultStore & RecordStore & CareStore & PlantHolding & JournalStore
