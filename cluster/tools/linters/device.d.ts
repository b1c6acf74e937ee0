// Types of the device's page.

interface ValueLimit {
  id: string;
  type: string;
  devices: string;
  place?: string | null;
  low: number | null;
  high: number | null;
  is?: string[];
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

type Bounds = { low: number | null; high: number | null };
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
