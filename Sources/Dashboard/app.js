// Entry point: connects the live feed, the fleet's state and the pages, and shows how old the data is.
// The types named in JSDoc comments are declared in cluster/tools/linters/page.d.ts.

import { showBanner } from "./alarms/banner.js";
import { announceAlarms, showTitle } from "./alarms/herald.js";
import { isUnusual } from "./device/events.js";
import { Backfill } from "./fleet/backfill.js";
import { Fleet } from "./fleet/fleet.js";
import { History, storage } from "./fleet/history.js";
import { alarms } from "./live/alarms.js";
import { ClusterWatch } from "./live/cluster-watch.js";
import { Feed } from "./live/feed.js";
import { journal } from "./live/journal.js";
import { names } from "./live/names.js";
import { reach } from "./live/reach.js";
import { sessionKnown } from "./live/session.js";
import { Announcer } from "./parts/announcer.js";
import { byId, element, find, say } from "./parts/dom.js";
import { wellBeing } from "./parts/format.js";
import { Freshness } from "./parts/freshness.js";
import { manualOf } from "./parts/manual.js";
import { offerSignOut } from "./parts/sign-out.js";
import { currentTheme, nextTheme, onThemeChange } from "./parts/theme.js";
import { headOf, loadOtherPages, pageNamed, presentAddress } from "./pages/routes.js";
import { LANGUAGES, chooseLanguage, language, t, translate } from "./words/language.js";

/** Render interval. The stream sends at most four updates a second for each series. */
const SHOW_EVERY_MILLISECONDS = 250;
/** In larger fleets, only devices that the user has opened keep their history across reloads. */
const REMEMBERED_FLEET_MAX = 200;
/** A device with more metrics would crowd the others out of the history, so only those on its card are remembered. */
const REMEMBERED_METRICS_MAX = 10;

document.documentElement.lang = language;
translate(document.body);
byId("node").dataset.lead = t("served by");
const languages = find(document, "select#language");
languages.append(...Object.entries(LANGUAGES).map(([value, text]) => element("option", { value, text, lang: value, selected: value === language })));
languages.addEventListener("change", () => chooseLanguage(languages.value));

const fleet = new Fleet();
const history = new History(storage());
const announcer = new Announcer(byId("announcer"));
const clusterWatch = new ClusterWatch();
/** @type {Set<(episodes: Episode[]) => void>} */
const episodeListeners = new Set();
/** @type {Page | null} */
let page = null;
let isChanged = false;

/** @param {Device} device @param {MetricRow} row */
function changed(device, row) {
  isChanged = true;
  history.forgetAfter(device.id, row.type, row.time);
  // The fleet's size is unknown until the first snapshot is complete.
  if ((!site.isKnown || fleet.size > REMEMBERED_FLEET_MAX) && !history.has(device.id)) return;
  if (device.metrics.size > REMEMBERED_METRICS_MAX && history.points(device.id, row.type).length === 0) return;
  if (!row.isError) history.add(device.id, row.type, row.time, row.value, isUnusual(row), row.expected);
}

const feed = new Feed({
  devices(devices) {
    fleet.takeDevices(devices, performance.now(), changed);
    isChanged = true;
  },
  whole() {
    const isPartial = feed.missing !== "";
    fleet.endRound(isPartial, performance.now());
    history.makeRoomBeside((id) => fleet.get(id) !== undefined);
    if (!site.isKnown) {
      site.isKnown = true;
      loadOtherPages();
      for (const device of fleet.devices) for (const row of device.metrics.values()) changed(device, row);
    }
    isChanged = true;
    show();
  },
  readings(readings) {
    fleet.takeReadings(readings, performance.now(), changed);
  },
  episodes(told) {
    episodeListeners.forEach((listener) => listener(told));
  },
  state() {
    freshness.show();
  },
});

const freshness = new Freshness(byId("freshness"), feed, clusterWatch, (text) => announcer.say(text));

/** @type {Site} */
const site = {
  fleet,
  history,
  backfill: new Backfill(history, () => feed.now),
  feed,
  clusterWatch,
  /** False until the first snapshot is complete. Until then, an empty fleet means "still loading". */
  isKnown: false,
  onEpisodes(listener) {
    episodeListeners.add(listener);
    return () => episodeListeners.delete(listener);
  },
};

// Routing

let visits = 0;

/** @param {string} text */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

async function go() {
  const visit = ++visits;
  const address = presentAddress(location.hash);
  if (address !== location.hash) window.history.replaceState(null, "", address);
  const [path, query = ""] = location.hash.replace(/^#\/?/, "").split("?");
  const [asked, ...rest] = path.split("/");
  page?.dispose();
  page = null;
  byId("page").replaceChildren();
  const { name, Page } = await pageNamed(asked);
  if (visit !== visits) return;
  const id = decoded(rest.join("/"));
  if (name === "device") history.makeRoom(id);
  page = new Page(site, new URLSearchParams(query), id);
  byId("page").replaceChildren(page.element);
  for (const link of document.querySelectorAll(".nav a")) {
    if (link.getAttribute("href") === `#/${headOf(name)}`) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  }
  byId("help").setAttribute("href", manualOf(name));
  page.show();
  showTitle(page.title);
}

find(document, ".skip").addEventListener("click", (event) => {
  // The URL fragment selects the page, so the link must not change it.
  event.preventDefault();
  byId("page").focus();
});
addEventListener("hashchange", async () => {
  // The arrow keys choose in a closed list, so the list of places must keep the focus from one place to the next.
  const wasChoosing = document.activeElement?.id === "place";
  await go();
  scrollTo(0, 0);
  ((wasChoosing && document.getElementById("place")) || byId("page")).focus({ preventScroll: true });
});

// Rendering

function show() {
  if (!isChanged || document.visibilityState === "hidden") return;
  isChanged = false;
  page?.changed();
  freshness.show();
}

alarms.onChange(() => showTitle(page?.title ?? ""));
reach.onChange(showBanner);
announceAlarms((text) => announcer.say(text));

clusterWatch.onChange(() => {
  freshness.show();
  const { view } = clusterWatch;
  if (!view) return;
  const { text, isWell } = wellBeing(view.members);
  say(byId("node"), view.node);
  say(byId("flock"), text);
  byId("flock").hidden = text === "";
  byId("flock").classList.toggle("unwell", !isWell);
});

function showTheme() {
  /** @type {Record<string, string>} */
  const words = { auto: t("as the system"), light: t("light"), dark: t("dark") };
  byId("theme").setAttribute("aria-label", t`Colours: ${words[currentTheme()]}. Change`);
  byId("theme").dataset.theme = currentTheme();
}
byId("theme").addEventListener("click", nextTheme);
onThemeChange(() => {
  showTheme();
  page?.redraw?.();
});
showTheme();

// Start-up and timers

/** Saving the history takes a few milliseconds, so it runs when the browser is idle. */
const whenIdle = globalThis.requestIdleCallback ?? ((work) => setTimeout(work, 0));
addEventListener("pagehide", () => history.save(Date.now()));
document.addEventListener("visibilitychange", () => {
  if (document.visibilityState === "hidden") history.save(Date.now());
  else show();
});
// The receivers wait for the alarms, which the first screen needs.
alarms.run().then(() => Promise.all([reach.run(), journal.run()]));
names.run();
sessionKnown.then(go);
freshness.show();
setInterval(show, SHOW_EVERY_MILLISECONDS);
setInterval(() => {
  freshness.show();
  showTitle(page?.title ?? "");
  showBanner();
  if (document.visibilityState === "visible") page?.tick();
  whenIdle(() => history.saveIfDue(Date.now()));
}, 1000);
clusterWatch.run();
offerSignOut(find(document, "button#sign-out"));
