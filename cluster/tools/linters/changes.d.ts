// The answers about places and changes.

/** A swap has `from` and `until`. The first of `who` is on duty. */
type Turn = { who: string[]; hours?: string | null; from?: string | null; until?: string | null };
type PlantRota = { rota?: Turn[]; next_after?: string; on_duty?: string[] };
type PlantPlace = PlantRota & { id: string; path: string; name: string; parent: string | null; devices: number; former_paths?: string[]; open?: string | null; holidays?: string[] };
/** `text` is the node's, and the days are like `2027-12-24`. */
type Holiday = Record<"text" | "first" | "last" | "name", string>;
type PlantEdit<Value> = { kind: string; subject: string; type?: string; field?: string; old: Value | null; new: Value | null };
type PlantEdits = { moved?: { from: string; to: string }; edits: PlantEdit<any>[]; edits_total: number };
type PlantChange = PlantEdits & { id: string; at: string; by: string; undoes?: string; final?: boolean };
type LostWatch = { device_id: string; device_name?: string; type: string; what: string; limit?: string; receiver?: string; hours?: string[] };
