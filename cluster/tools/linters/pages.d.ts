// Types of the History, Names, Models and System pages.

type Period = { from?: number; to?: number };
/** `before` selects an older page: only entries that began before that time. */
type HistoryFilter = Period & { show: string; q: string; place: string; before?: number };
type HistoryEntry = Alarm | Episode;
/** `older` is the `before` of the next page, if there is one. */
type HistoryPage = { entries: HistoryEntry[]; older?: number; isCut: boolean };

type SheetError = { line?: number; field?: string; reason?: string };
type SheetReport = { devices: number; metrics: number; unknown?: string[]; ignored_columns?: string[]; preview?: NamedDevice[] };

type SystemHealth = { level: "well" | "warn" | "bad"; sentence: string; advice: string[] };
/** What keeps alarms from reaching a person. `text` is empty if nothing does. */
type ReachTrouble = { text: string; isFailing: boolean };
type NodeApproval = { waits: string | null; approval: { members: string[]; silent: unknown[] } | null };

interface ModelVersion {
  rollback_to?: number | null;
}

interface TrainingReport {
  alarm_rate_before: number | null;
}
