// Types of the comparisons, the records and the wall.

type SeriesKey = { id: string; type: string };
/** The ranges of time that a page offers. */
type Reach = { presets: [string, number][]; longest: number };
/** A period of `GET /history?every=`. */
type Summary = { start: string; count: number; min: number; mean: number; max: number; use?: number; estimated?: boolean };

interface ComparedLine {
  series: SeriesKey;
  label: string;
  unit: string;
  states: State[];
  spells: Spell[];
  colour: number;
  /** The milliseconds by which its points were moved forward. */
  shift: number;
  points: { x: number; y: number; isAnomaly: boolean }[];
  gaps?: KnownGaps | null;
  written(value: number): string;
  /** Minimum, mean and maximum, or one text on its states. */
  figures: string[];
  trouble: string;
}

interface JournalEntry {
  id: string;
  kind: string;
  by: string;
  written: string;
  device_id?: string;
  type?: string;
  place?: string;
  alarm?: string;
  at?: string;
  from?: string;
  to?: string;
  until?: string;
  text?: string;
  note?: string;
  reason?: string;
  name?: string;
  query?: string;
  struck?: number;
  min?: number;
  max?: number;
}

type Tile = { place: string; name: string; tone: string; isUnseen: boolean; state: string; detail: string };
