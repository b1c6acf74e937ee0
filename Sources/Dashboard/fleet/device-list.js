// The view for large fleets: one row for each device and each place. Only visible rows are rendered.

import { Sparkline } from "../charts/sparkline.js";
import { names } from "../live/names.js";
import { deviceAddress } from "../parts/address.js";
import { childrenOf, clone, element, find, firstChild, lastChild, mark, say } from "../parts/dom.js";
import { count, number, span } from "../parts/format.js";
import { VirtualList } from "../parts/virtual-list.js";
import { t } from "../words/language.js";
import { chosenMetric, conditionOf, metricsOf, showPick, stampOf } from "./condition.js";
import { addressOf, summaryOf } from "./grouping.js";

const CHIPS_MAX = 3;

export class DeviceList {
  #area;
  /** @type {VirtualList<Device | PlaceGroup, DeviceRow>} */
  #rows;
  #now;

  /** @param {HTMLElement} area @param {Site} site @param {PlantChoice} choice @param {Set<string>} selected */
  constructor(area, site, choice, selected) {
    this.#area = area;
    this.#now = site.feed.now;
    const list = element("div.rows", { role: "rowgroup" });
    const heads = ["device", "metrics", "first metric, lately", "heard"].map((text) => element("span", { role: "columnheader", text: t(text) }));
    const head = element("div.rows-head", { role: "row", "aria-rowindex": "1" }, ...heads);
    const table = element("div.table", { role: "table", "aria-label": t("Devices") }, element("div", { role: "rowgroup" }, head), list);
    area.replaceChildren(table);
    this.#rows = new VirtualList(list, () => new DeviceRow(choice.place), (row, item) => ("devices" in item ? row.showPlace(item) : row.show(item, this.#now, chosenMetric(choice), selected)));
  }

  /** @param {PlaceGroup[]} groups */
  set groups(groups) {
    this.#rows.items = groups.flatMap((group) => (group.title ? [group, ...group.devices] : group.devices));
  }

  get hasFocus() {
    return this.#rows.hasFocus;
  }

  /** @param {number} now */
  refresh(now) {
    this.#now = now;
    this.#rows.refresh();
  }

  dispose() {
    this.#rows.dispose();
    this.#area.replaceChildren();
  }
}

class DeviceRow {
  element = clone("row-template");
  link = find(this.element, "a.row-link");
  index = -1;
  /** @type {Device | null} */
  #device = null;
  #stamp = "";
  #pick = find(this.element, "input.pick");
  #chips = find(this.element, ".chips");
  #age = find(this.element, ".row-age");
  #state = find(this.element, ".row-state");
  #line = new Sparkline();
  #scale = find(this.element, ".scale");
  #more = find(this.element, ".row-more");
  #place = find(this.element, ".row-place");
  #around;

  /** @param {string} around the place whose page has the list. Its list has no headings, so each row names its part. */
  constructor(around) {
    this.#around = around;
    this.#scale.after(this.#line.element);
  }

  /** @param {PlaceGroup} group */
  showPlace(group) {
    this.#device = null;
    delete this.element.dataset.device;
    mark(this.element, "state", "place");
    mark(this.element, "priority", "none");
    say(this.link, group.title);
    say(this.#state, summaryOf(group));
    this.link.href = addressOf(group);
  }

  /** @param {Device} device @param {number} now @param {string} chosen @param {Set<string>} selected */
  show(device, now, chosen, selected) {
    showPick(this.#pick, device.id, selected);
    say(this.#age, span(Math.max(0, now - device.time)));
    const stamp = stampOf(device, chosen);
    if (device === this.#device && stamp === this.#stamp) return;
    if (device !== this.#device) {
      this.element.dataset.device = device.id;
      this.link.href = deviceAddress(device.id);
    }
    [this.#device, this.#stamp] = [device, stamp];
    const { priority, word } = conditionOf(device);
    const state = word === "online" && device.isAnomalous ? "unusual" : word;
    mark(this.element, "state", state);
    mark(this.element, "priority", priority);
    say(this.link, names.device(device.id));
    if (this.#around) say(this.#place, names.place(device.id).split("/").slice(this.#around.split("/").length).join("/"));
    say(this.#state, t(state));
    const shown = metricsOf(device, CHIPS_MAX, chosen);
    this.#showChips(device.id, shown);
    say(this.#more, device.metrics.size > shown.length ? `+${count(device.metrics.size - shown.length)}` : "");
    const scale = this.#line.draw(shown[0]?.row.trail ?? [], shown[0]?.priority ?? "none");
    say(firstChild(this.#scale), scale ? number(scale.high) : "");
    say(lastChild(this.#scale), scale ? number(scale.low) : "");
  }

  /** @param {string} id @param {ShownMetric[]} shown */
  #showChips(id, shown) {
    while (this.#chips.children.length < shown.length) {
      this.#chips.append(element("span.chip", {}, element("bdi.chip-type"), " ", element("b.chip-value")));
    }
    [...childrenOf(this.#chips)].forEach((chip, index) => {
      chip.hidden = index >= shown.length;
      if (chip.hidden) return;
      const { row, priority, word } = shown[index];
      mark(chip, "result", row.isSilent ? "silent" : row.result);
      mark(chip, "priority", priority);
      say(firstChild(chip), names.metric(id, row.type));
      say(lastChild(chip), names.value(id, row.type, row.value));
      if (chip.title !== word) chip.title = word;
    });
  }
}
