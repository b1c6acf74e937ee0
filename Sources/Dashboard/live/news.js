// Tells the browser's other tabs that the user changed something, so that they need not wait for their next poll.

/** @typedef {"alarms" | "journal" | "limits" | "names" | "session"} Topic */

const channel = new BroadcastChannel("starling.news");

/** @param {Topic} topic */
export const tellOtherTabs = (topic) => channel.postMessage(topic);

/** @param {Topic} topic @param {() => void} listener */
export function onNews(topic, listener) {
  channel.addEventListener("message", ({ data }) => data === topic && listener());
}
