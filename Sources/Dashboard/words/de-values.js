// German for the kinds of values in the node's texts. A translation names the kind in the value's place: `{:field}`.

/** The labels that the page's forms give to the fields of the API. */
const FIELDS = new Map(Object.entries({
  address: "Adresse", advice: "Was zu tun ist", after: "Beruhigungszeit", at: "Zeit", at_most: "Längste Pause", backup_dir: "Tägliche Sicherungen",
  bit: "Bit", by: "Ihr Name", calibrated: "Zuletzt kalibriert", calibration_due: "Nächste Kalibrierung fällig",
  connect_pause: "Pause nach dem Verbinden", device: "Gerät", device_id: "Gerät", devices: "Geräte", every: "Lesen alle",
  every_hours: "Betriebsstunden zwischen Wartungen", for: "Dauer", format: "Format", formula: "Berechnete Größe", from: "Beginn",
  gap_max: "Ungenutzte Register dazwischen", heartbeat: "Lebenszeichen", high: "Obergrenze", holds_for: "Ein Wert gilt", holidays: "Freie Tage",
  hours: "Zeiten", hysteresis: "Hysterese", id: "Kennung", instead_of: "Ausnahme von", is: "Zustand", kind: "Art", label: "Merkmal",
  labels: "Merkmale", language: "Sprache der Nachrichten", links: "Verbindungen", low: "Untergrenze", map: "Registerliste", measures: "Gemessen wird",
  metrics: "Messgrößen", month: "Monat", name: "Name", next_after: "Wartezeit bis zur nächsten Person", no_value: "Code für „kein Wert“",
  node: "Knoten", note: "Notiz", offset: "Versatz", open: "Öffnungszeiten", order: "Byte-Reihenfolge", parent: "Liegt in", password: "Passwort",
  path: "Ort", pause: "Pause zwischen Anfragen", person: "Gehört", place: "Ort", places: "Orte", priority: "Priorität",
  public_url: "Adresse für Links", q: "Suche", query: "Ansicht", reason: "Grund", receiver: "Empfänger", register: "Register",
  registers_max: "Register je Anfrage", role: "Rolle", rota: "Dienstplan", rules: "Regeln", scale: "Faktor", service: "Wartung",
  serviced: "Letzte Wartung", since: "Seit", smtp: "Mailserver", states: "Zustände", text: "Text", time_zone: "Zeitzone",
  timeout: "Wartezeit auf die Antwort", to: "Ende", topics: "Topics", type: "Messgröße", unit: "Einheit", unit_id: "Unit-ID", until: "Bis",
  valid: "Gültiger Bereich", version: "Version", while: "Nur solange …", who: "Im Dienst", work: "Wiederkehrende Arbeiten",
}));
/** What a change can be about, apart from the fields of devices and metrics. */
const SETTINGS = new Map(Object.entries({
  broker: "Broker", calendar: "Kalender", fallback: "Ersatzempfänger", fitting: "Austausch", key: "Schlüssel", limit: "Grenzwert", link: "Modbus",
  mute: "Stummschaltung", person: "Person", place: "Ort", receiver: "Empfänger", rota: "Dienstplan", setting: "Einstellung", work: "Geplante Arbeiten",
}));
const SEPARATORS = new Map(Object.entries({ commas: "Kommas", semicolons: "Semikolons", tabs: "Tabulatoren", point: "Punkt", comma: "Komma" }));
const JOINTS = new Map(Object.entries({ " and ": " und ", " or ": " oder ", " beside ": " neben ", ", not ": ", nicht " }));
const CITED = /'(.*?)'(?=$|[ ,;])|\bcolumn (\d+)| and (\d+) more$| and | or | beside |, not /g;

/**
 * Words a title of ChangeWords.swift, such as "limit too-warm" or "unit of temperature of tank-3".
 * @param {string} title
 */
function setting(title) {
  const [field, ...owners] = title.split(" of ");
  const label = FIELDS.get(field.replace(" ", "_")) ?? (field.startsWith("label:") ? field.replace("label:", "Merkmal ") : null);
  if (label && owners.length > 0) return `„${label}“ von ${owners.reverse().join(" · ")}`;
  return `„${title.replace(/^\w+/, (kind) => SETTINGS.get(kind) ?? kind)}“`;
}

/** @type {Record<string, import("./templates.js").Kind>} */
export const kinds = {
  field: (name) => `„${FIELDS.get(name) ?? name}“`,
  // A register map may come from a file, in which only the member's own name can be found.
  member: (name) => (FIELDS.has(name) ? `„${FIELDS.get(name)}“ (${name})` : `„${name}“`),
  // One or several names, cells or columns of a file.
  cited: (list) => list.replace(CITED, (joint, text, column, more) => (text !== undefined ? `„${text}“` : column ? `Spalte ${column}` : more ? ` und ${more} weitere` : (JOINTS.get(joint) ?? joint))),
  separator: (name) => SEPARATORS.get(name) ?? (/^'.'$/.test(name) ? `„${name[1]}“` : null),
  setting,
  // These three keep a short template from fitting other texts.
  number: (digits) => (/^\d+$/.test(digits) ? digits : null),
  word: (word) => (/^\S+$/.test(word) ? word : null),
  register: (name) => (/^([a-z]+[:#])?\d+$/.test(name) ? name : null),
  // Of use only to a program.
  omit: () => "",
};
