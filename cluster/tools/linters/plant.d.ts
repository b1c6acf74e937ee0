// Types of the first page: alarms, removals and the choice of devices.

type ActDetails = { for?: string; until?: string; note?: string };

/** What a row needs from its list: the node's clock, words for the present value, and a listener for actions. */
interface AlarmContext {
  now(): number;
  present(alarm: Alarm): string;
  acted(): void;
}

type FleetCounts = ReturnType<Site["fleet"]["counts"]>;
/** `priority` is that of the metric's active alarm, or "none". `word` is empty for a normal reading. */
type ShownMetric = { row: MetricRow; priority: string; word: string };
type RemovalCandidate = { device_id: string; last_heard?: string };

interface RemovalPlan {
  waits: string | null;
  delete_after_seconds: number | null;
  approval: { silent: RemovalCandidate[] } | null;
  kept?: string[];
}

/** The part of the address that the first page and a place's page share. An empty value is the default. */
type PlantChoice = Record<"q" | "place" | "state" | "type" | "layout" | "sort" | "alarms", string>;

/** The devices of one place. `title` is empty if no device has a place. */
type PlaceGroup = { place: string; title: string; devices: Device[]; alarmed: number };

interface Palette {
  warn: string;
  info: string;
}
