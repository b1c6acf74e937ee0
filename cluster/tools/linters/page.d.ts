// Types shared by the dashboard's modules. They live here because nodes serve everything in the page's folder.

type Backfill = import("page/fleet/backfill.js").Backfill;
type ClusterWatch = import("page/live/cluster-watch.js").ClusterWatch;
type Device = import("page/fleet/fleet.js").Device;
type Feed = import("page/live/feed.js").Feed;
type PointHistory = import("page/fleet/history.js").History;
type TimeRange = import("page/charts/time-range.js").TimeRange;

/** The state that app.js shares with every page. */
interface Site {
  fleet: import("page/fleet/fleet.js").Fleet;
  history: PointHistory;
  backfill: Backfill;
  feed: Feed;
  clusterWatch: ClusterWatch;
  isKnown: boolean;
  onEpisodes(listener: (episodes: Episode[]) => void): () => void;
}

/** app.js calls `changed` after new data, `tick` once a second, and `redraw` after a change of theme. */
interface Page {
  title: string;
  element: HTMLElement;
  show(): void;
  changed(): void;
  tick(): void;
  /** Called when the colours change, for pages with a canvas. */
  redraw?(): void;
  dispose(): void;
}

/** An alarm, an episode or a reading: what parts/explain.js puts into words. */
type Explained = Pick<Alarm, "device_id" | "type"> & Partial<Alarm> & { kind?: string };

// The fleet

/** The newest reading of a series. `seen` and `round` are the last rounds in which it was reported and streamed. */
interface MetricRow {
  type: string;
  time: number;
  value: number;
  trail: number[];
  result: string;
  confidence: number;
  score: number;
  model: string;
  isSilent: boolean;
  isError: boolean;
  isLearning: boolean;
  finding?: Finding;
  expected: number[] | null;
  seen: number;
  round?: number;
}

type RowListener = (device: Device, row: MetricRow) => void;
type DeviceFilter = { state: string; type: string; words: string; place?: string };
type BackfillRequest = { device: string; type: string; done: () => void; gap?: { from: number; to: number } };
/** `[time in ms, value, 1 if anomalous]`, followed by the next value's expected `low, high` if that is known. */
type HistoryPoint = number[];

// The live feed

type StreamEvent = { name: string; data: string };
type RequestOptions = { method?: string; body?: object; csv?: Blob | ArrayBuffer | string; calendar?: ArrayBuffer; file?: Blob; signal?: AbortSignal; accept?: string; tag?: string; timeout?: number };

type StreamState = { isOpen: boolean; failures: number; lastID: string | null };
/** A tab's claim to hold the stream for all. */
type Claim = { term: number; id: string };
/** `events` is null unless the node has just sent something, and empty for the node's heartbeat. */
type Relayed = { claim: Claim; state: StreamState | null; events: StreamEvent[] | null };
type TabMessage = Relayed | { left: string };

interface SharedStreamListener {
  /** Events may be missing, so the tab needs a snapshot. */
  missed(): void;
  events(events: StreamEvent[]): void;
  state(): void;
}

/** A snapshot arrives as batches of `devices`, followed by `whole`. */
interface FeedListener {
  devices(devices: LatestDevice[]): void;
  whole(): void;
  readings(readings: LiveReading[]): void;
  episodes(episodes: Episode[]): void;
  state(): void;
}

type WorkerMessage =
  | { kind: "heard"; at: number; clockAhead?: number }
  | { kind: "devices"; values: LatestDevice[] }
  | { kind: "whole" | "unchanged"; missing: string }
  | { kind: "readings"; values: LiveReading[] }
  | { kind: "episodes"; values: Episode[] }
  | { kind: "state"; isStreaming: boolean; failures: number };

// Charts

type ChartPoint = { x: number; y: number; isAnomaly: boolean; reason?: string; error?: number };
/** A null `y` is a gap in the line. */
type LinePoint = { x: number; y: number | null; isAnomaly?: boolean; error?: number };
type LineChart = import("chart.js").Chart<"line", LinePoint[]>;
type LineDataset = import("chart.js").ChartDataset<"line", LinePoint[]>;
type LineOptions = import("chart.js").ChartOptions<"line">;
type LineScales = NonNullable<LineOptions["scales"]>;

interface Palette {
  text: string;
  quiet: string;
  line: string;
  alarm: string;
  surface: string;
  accent: string;
  series: string[];
  rem: number;
}

interface GestureListener {
  zoom(factor: number, at: number | null): void;
  pan(share: number): void;
  choose(from: number, to: number): void;
  reset(): void;
}

/** Set by the chart.js script. Check `hasCharts` first. */
declare var Chart: typeof import("chart.js").Chart;

// The DOM

type Child = Node | string | null | undefined;

/** The element type for a selector such as `a`, `a.name` or `button#id`. */
type ElementOf<Selector> = Selector extends keyof HTMLElementTagNameMap
  ? HTMLElementTagNameMap[Selector]
  : Selector extends `${infer Tag}.${string}`
    ? ElementOf<Tag>
    : Selector extends `${infer Tag}#${string}`
      ? ElementOf<Tag>
      : HTMLElement;

interface ElementProperties<Target> {
  text?: string;
  on?: Record<string, (event: Event & { currentTarget: Target }) => void>;
  data?: Record<string, string | number | boolean>;
  [attribute: string]: string | number | boolean | object | null | undefined;
}

// Missing from the DOM library of TypeScript 4.8

type AbortSignalClass = typeof AbortSignal & { timeout(milliseconds: number): AbortSignal };

interface URLSearchParams {
  readonly size: number;
}

/** `GET /broker`. */
type BrokerSetting = { source: string; is_stored: boolean; address: string | null; user: string | null; topics: string[]; trouble: string | null };
type Invitation = { invitation: string; qr_code?: string[] };
type ImportedSeries = { device_id: string; type: string; unit?: string; is_new: boolean; states?: string[]; readings: number; first: string; last: string; min: number; max: number };
type ImportPreview = { question: string | null; form: string; columns: string; readings: number; skipped: number; warnings: string[]; series_count: number; series: ImportedSeries[] };
type ImportProgress = { state: string; readings: number; done: number; changed: number; kept?: number; announced?: boolean; reason?: string };
