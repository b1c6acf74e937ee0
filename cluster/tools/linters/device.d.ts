// Types of the device's page.

interface ValueLimit {
  id: string;
  type: string;
  devices: string;
  place?: string | null;
  low: number | null;
  high: number | null;
  is?: string[];
  kind?: string;
  /** The id of the limit to which this one is an exception. */
  instead_of?: string;
  hours?: string;
  while?: Circumstance;
  advice?: string;
  /** Those that it covers, of the device that was asked for. */
  metrics?: string[];
  converted?: { type: string; low: number | null; high: number | null; written_unit?: string; scale: number; offset: number }[];
  hysteresis: number | null;
  for: string;
  priority: string;
  /** The number of series that the limit covers, and a warning if that is 0. */
  covers?: number;
  warning?: string;
}

/** What another point must show for a limit to apply. Without a device, the point is on the same equipment. */
type Circumstance = { device_id?: string; type: string; is?: string[]; low?: number; high?: number; after?: string; at_most?: string };

/** How often a limit would have rung. It covers `covers` series, of which the node has tried `tried`. */
interface LimitTrialAnswer {
  from: string;
  to: string;
  covers: number;
  tried: number;
  alarms: number;
  series: { device_id: string; type: string; alarms: number; seconds_known: number; seconds_resting: number }[];
}

/** `id` is the kind in English, and `name` in the reader's language. */
type StarterKind = Bounds & { id: string; name: string; for: string; priority: string; advice: string };

/** Makes the error for a field that is filled in wrongly. */
type Fault = (control: HTMLElement, message: string) => Error;

/** `canRest` says that there are times at which they do not apply. */
type Bounds = { low: number | null; high: number | null; canRest?: boolean };
/** Times are in milliseconds. */
type UsualSpan = { from: number; to: number; low: number; high: number };

type Spell = State & { from: number; to: number };

/** Everything that one chart shows. */
/** The node's word on the pauses from `from` to `to` that are longer than `shortest`. */
interface KnownGaps {
  from: number;
  to: number;
  shortest: number;
  spans: { from: number; to: number }[];
}

interface ChartView {
  from: number;
  to: number;
  /** Oldest first. */
  points: ChartPoint[];
  /** The sensor's errors, which are no part of the line. */
  errors: ChartPoint[];
  gaps?: KnownGaps | null;
  notes?: { x: number; text: string }[];
  usual: UsualSpan[];
  limits: Bounds[];
  /** The two ends of the line that heads for a limit. */
  forecast?: { x: number; y: number }[];
  unit: string;
  reasonAt(x: number): string;
  states?: State[];
  spells?: Spell[];
  /** Whether the series has only words. Its points then only carry marks and tooltips. */
  isBand?: boolean;
}

/** What the device's page shares with the panels of its metrics. */
interface DeviceContext {
  site: Site;
  id: string;
  range: TimeRange;
  moved: GestureListener;
  limits: import("page/device/limits.js").Limits;
  notes(): JournalEntry[];
  types(): string[];
  /** Moves a metric to the top, or back if it is there. */
  choose(type: string): void;
}

interface ProtectionGap {
  what: "nobody" | "idle_limit" | "no_silence" | "no_limit";
  device_id: string | null;
  type: string;
  place?: string;
  limit?: string;
  hours?: string[];
  fallback?: string;
  fault: boolean;
}
