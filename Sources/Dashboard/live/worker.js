// Web worker: follows the stream, polls for snapshots of the fleet, and posts both to the page in small batches, so
// that a large fleet never blocks user input. It rests while its tab is hidden.

import { LatestPoll } from "./latest.js";
import { isEpisode, isReading } from "./shapes.js";
import { SharedStream } from "./shared-stream.js";

/** Interval between snapshots. They are needed because the stream does not report deletions. */
const WHOLE_EVERY_MILLISECONDS = 15000;
/** Above this many devices snapshots are expensive, and are requested less often. */
const LARGE_FLEET = 2000;
const WHOLE_EVERY_MILLISECONDS_LARGE = 60000;
/** Polling interval while the stream is down. */
const POLL_EVERY_MILLISECONDS = 2000;
const POLL_EVERY_MILLISECONDS_MAX = 10000;
const TICK_MILLISECONDS = 250;
/** Maximum devices and readings in one message. The page handles that many in a few milliseconds. */
const DEVICES_STEP = 250;
const READINGS_STEP = 500;
/** Maximum superseded anomalies and episodes in one flush. The rest are in `/history` and `/anomalies`. */
const ALARMS_MAX = 5000;
const EPISODES_MAX = 250;

const poll = new LatestPoll();
let isAsking = false;
let askedAt = -Infinity;
let failures = 0;
/** Answers in a row that lacked a node's part. The page shows a warning until a complete one arrives. */
let partials = 0;
let fleetSize = 0;
let isToAskAgain = false;
/** @type {Map<string, LiveReading>} The newest reading of each series, in arrival order. */
let held = new Map();
/** @type {LiveReading[]} Anomalous readings that a newer reading has superseded. */
let alarms = [];
/** @type {Episode[]} */
let heldEpisodes = [];

/** @type {SharedStream | null} Null while the tab is hidden. */
let stream = null;
let ticker = 0;

/** @type {SharedStreamListener} */
const listener = {
  missed() {
    isToAskAgain = true;
  },
  events(events) {
    post({ kind: "heard", at: Date.now() });
    for (const { name, data } of events) {
      const value = parsed(data);
      if (name === "reading" && isReading(value)) {
        const series = `${value.device_id}\n${value.type}`;
        // Keep an anomalous reading even if a normal one follows before the next flush.
        const before = held.get(series);
        if (before?.result === "anomaly" && alarms.length < ALARMS_MAX) alarms.push(before);
        held.delete(series);
        held.set(series, value);
      } else if (name === "anomaly" && isEpisode(value)) heldEpisodes.push(value);
    }
  },
  state: tell,
};

/** @param {string} text @returns {unknown} */
function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** @param {WorkerMessage} message */
function post(message) {
  postMessage(message);
}

function tell() {
  if (!stream) return;
  post({ kind: "state", isStreaming: stream.isOpen, failures: stream.isOpen ? 0 : Math.max(failures, stream.failures) });
}

function flush() {
  // Superseded anomalies go first, because they are older.
  const readings = [...alarms, ...held.values()];
  [held, alarms] = [new Map(), []];
  for (let start = 0; start < readings.length; start += READINGS_STEP) post({ kind: "readings", values: readings.slice(start, start + READINGS_STEP) });
  if (heldEpisodes.length > 0) {
    post({ kind: "episodes", values: heldEpisodes.slice(-EPISODES_MAX) });
    heldEpisodes = [];
  }
}

/** @param {number} now */
function isDue(now) {
  if (isAsking || !stream) return false;
  if (isToAskAgain) return true;
  if (stream.isOpen && failures + partials === 0) return now - askedAt >= (fleetSize > LARGE_FLEET ? WHOLE_EVERY_MILLISECONDS_LARGE : WHOLE_EVERY_MILLISECONDS);
  return now - askedAt >= Math.min(POLL_EVERY_MILLISECONDS_MAX, POLL_EVERY_MILLISECONDS * 2 ** Math.min(stream.isOpen ? failures + partials : failures, 3));
}

async function ask() {
  isAsking = true;
  // The page keeps a device that it has just heard of for one more snapshot, so a 304 would not remove it.
  if (isToAskAgain) poll.forget();
  isToAskAgain = false;
  try {
    const answer = await poll.ask();
    failures = 0;
    partials = answer.missing ? partials + 1 : 0;
    post({ kind: "heard", at: Date.now(), clockAhead: answer.clockAhead });
    if (answer.devices) {
      fleetSize = answer.devices.length;
      // Buffered readings go first: they are older than the snapshot or part of it.
      flush();
      for (let start = 0; start < fleetSize; start += DEVICES_STEP) post({ kind: "devices", values: answer.devices.slice(start, start + DEVICES_STEP) });
      post({ kind: "whole", missing: answer.missing });
    } else {
      post({ kind: "unchanged", missing: answer.missing });
    }
  } catch {
    failures += 1;
  }
  askedAt = performance.now();
  isAsking = false;
  tell();
}

function tick() {
  stream?.tick();
  flush();
  if (isDue(performance.now())) ask();
}

// The page sends the tab's id when it is shown, and null when it is hidden.
addEventListener("message", ({ data: id }) => {
  clearInterval(ticker);
  flush();
  stream?.stop();
  stream = id === null ? null : new SharedStream(id, listener);
  if (!stream) return;
  ticker = setInterval(tick, TICK_MILLISECONDS);
  if (!isAsking) ask();
});
