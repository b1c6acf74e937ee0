// The forms for the calibration of a sensor, and for a service by running hours.

import { button, field, input, mistake, select } from "../device/editor.js";
import { TestFields } from "../device/test-fields.js";
import { names } from "../live/names.js";
import { element } from "../parts/dom.js";
import { exact, fieldTime, isolated, parseNumber } from "../parts/format.js";
import { tell } from "../parts/notice.js";
import { attempt } from "../setup/panel.js";
import { t } from "../words/language.js";

/** @param {{calibrated?: string, calibration_due?: string}} saved */
export function calibrationFields({ calibrated = "", calibration_due: due = "" } = {}) {
  const days = { type: "date", min: "2000-01-01", max: "9999-12-31" };
  const [last, next] = [input("calibrated", calibrated, days), input("calibration_due", due, days)];
  return {
    fields: [field(t("Last calibrated"), last), field(t("Next calibration due"), next)],
    /** @returns {Record<string, string | null>} only the edited dates */
    read() {
      if (last.value && next.value && next.value <= last.value) throw mistake(next, t("the next calibration must be after the last"));
      return Object.fromEntries([last, next].filter((one) => one.value !== one.defaultValue).map((one) => [one.name, one.value || null]));
    },
  };
}

/** @param {string} id */
export function calibrationForm(id) {
  const saved = names.calibration(id);
  const { fields, read } = calibrationFields(saved);
  const hint = element("p.editor-hint", { text: t("An alarm begins 30 days before the calibration is due, and ends when you move that date. A sensor that replaces this one has its own dates.") });
  const remove = () => names.setDevice(id, { calibrated: null, calibration_due: null });
  const save = () => Object.keys(read()).length === 0 || names.setDevice(id, read());
  return { title: t("Calibration"), fields: [...fields, hint], save, remove: saved.calibrated || saved.calibration_due ? remove : undefined };
}

/** @param {string} id @param {string} type @param {() => void} [done] */
export function servicedButton(id, type, done) {
  const note = async () => {
    await names.setMetric(id, type, { serviced: "now" });
    done?.();
    tell(t`The hours of ${isolated(names.distinct(id))} count from now. You can undo that under “Changes”.`);
  };
  return button("serviced", t("Serviced now"), () => attempt(note));
}

/**
 * A metric without readings has no chart, and so no form.
 * @param {string} id
 * @param {string} type
 */
export function removeServiceButton(id, type) {
  return button("remove-service", t("Remove"), () => attempt(() => names.setMetric(id, type, { service: null })));
}

/** @param {string} id @param {string} type @param {() => void} close */
export function serviceForm(id, type, close) {
  const { service, serviced } = names.upkeep(id, type);
  const metric = isolated(names.metric(id, type));
  const every = input("every_hours", exact(service?.every_hours ?? ""), { size: "7", inputmode: "decimal" });
  const isMeter = service ? !service.is && service.low === undefined && service.high === undefined : /^(h|hrs?|hours|std\.?)$/i.test(names.unit(id, type));
  const counting = select("counting", isMeter ? "meter" : "test", [["test", t`count while ${metric}…`], ["meter", t`are what ${metric} shows`]]);
  const test = new TestFields();
  test.show(id, type, service);
  const show = () => (test.element.hidden = counting.value === "meter");
  counting.addEventListener("change", show);
  show();
  const last = input("serviced", serviced ? fieldTime(Date.parse(serviced)) : "", { type: "datetime-local", max: "9999-12-31T23:59" });
  const save = () => {
    const hours = parseNumber(every.value);
    if (!(hours > 0)) throw mistake(every, t`type a number, such as ${500}`);
    const running = test.element.hidden ? {} : test.read(mistake, t`say what ${metric} shows while the equipment runs`);
    return names.setMetric(id, type, { service: { every_hours: hours, ...running }, serviced: last.value && last.value !== last.defaultValue ? new Date(last.value).toISOString() : undefined });
  };
  const hint = element("p.editor-hint", { text: t("The hours count from the last service, or else from now. An alarm begins at 90 % of them.") });
  return {
    title: t("Service"),
    fields: [field(t("Running hours between services"), every), field(t("The hours"), counting), test.element, field(t("Last service"), last), service ? servicedButton(id, type, close) : null, hint],
    save,
    remove: service && (() => names.setMetric(id, type, { service: null })),
  };
}
