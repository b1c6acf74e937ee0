// The answers about places and changes.

type PlantPlace = { id: string; path: string; name: string; parent: string | null; devices: number };
type PlantEdit<Value> = { kind: string; subject: string; type?: string; field?: string; old: Value | null; new: Value | null };
type PlantEdits = { moved?: { from: string; to: string }; edits: PlantEdit<any>[]; edits_total: number };
type PlantChange = PlantEdits & { id: string; at: string; by: string; undoes?: string; final?: boolean };
type LostWatch = { device_id: string; device_name?: string; type: string; what: string; limit?: string; receiver?: string; hours?: string[] };
