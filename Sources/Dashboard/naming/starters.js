// The kinds that the page suggests, each with a limit on its temperature to start from. Bounds are in °C.

import { t } from "../words/language.js";

/** @type {StarterKind[]} */
export const STARTERS = [
  {
    id: "freezer", name: t("freezer"), low: null, high: -15, for: "30m", priority: "high",
    advice: t("Check the door and the power. If it does not cool again, move the goods to another freezer and call the service."),
  },
  {
    id: "fridge", name: t("fridge"), low: 0, high: 8, for: "30m", priority: "high",
    advice: t("Check the door, the power and the thermostat. Measure the goods, and move them if they are too warm or freezing."),
  },
  {
    id: "cold room", name: t("cold room"), low: 0, high: 8, for: "30m", priority: "high",
    advice: t("Check that the door is shut and the fans are running. Measure the goods, and call the service if it does not recover."),
  },
  // The long delay lets the tank be washed, and fresh milk cool down.
  {
    id: "milk tank", name: t("milk tank"), low: null, high: 6, for: "3h", priority: "high",
    advice: t("Check that the cooling and the agitator are on. Measure the milk, and tell the dairy before it is collected."),
  },
  {
    id: "room", name: t("room"), low: 10, high: 30, for: "1h", priority: "low",
    advice: t("Check the windows, the heating and the ventilation."),
  },
  {
    id: "server room", name: t("server room"), low: null, high: 27, for: "10m", priority: "high",
    advice: t("Check the air conditioning. If it keeps getting warmer, shut down what is not needed."),
  },
];
