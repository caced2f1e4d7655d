// Why a window has not fired: each step that waits for event time, and how far each of its inputs has come.

import { get, repeat } from "./api.js";
import { addView, shownPipeline } from "./store.js";
import { element, eventTime, operatorName, short, uptime } from "./format.js";
import { bar, card, empty, head, pairs, pill, plural, redraw, trouble } from "./widgets.js";

const MOST_SPLITS = 24;

export function openWatermarks(asked, signal) {
  const failure = trouble();
  const host = element("div", { class: "stack" });
  let hasBegun = false;
  const refresh = () => failure.attempt(async () => {
    const name = shownPipeline()?.name;
    const report = name ? await get(`/api/pipelines/${encodeURIComponent(name)}/watermarks`, {}, signal) : { note: "No pipeline is running." };
    redraw(host, ...(report.note ? [card(empty(report.note))] : report.steps.map(step)));
  });
  addView(({ status }) => {
    if (status && !hasBegun) repeat(refresh, signal);
    hasBegun = Boolean(status);
  }, signal);
  return [failure.root, host];
}

function step({ name, stateRows, lateRows, watermarkMillis, firesAtMillis, reason, hint, splits }) {
  const times = [firesAtMillis, ...splits.map((split) => split.watermarkMillis)].filter((millis) => millis !== null);
  const [from, to] = [Math.min(...times), Math.max(...times)];
  const place = (millis) => (millis === null ? 0 : 0.2 + (0.7 * (millis - from)) / (to - from || 1));
  const facts = [["Watermark (UTC)", watermarkMillis === null ? "none" : eventTime(watermarkMillis)]];
  if (firesAtMillis !== null) facts.push(["Next window ends", eventTime(firesAtMillis)], ["Event time remaining", uptime(firesAtMillis - watermarkMillis)]);
  return card(
    head(operatorName(name), element("p", { class: "note" }, `${plural(stateRows, "row")} held · ${short(lateRows)} late`)),
    element("div", { class: "verdict" }, element("div", {}, element("p", { class: "lead" }, reason), element("p", { class: "origin" }, hint ?? "")), pairs(facts)),
    element("ol", { class: "feed lanes" }, ...splits.slice(0, MOST_SPLITS).map((split) => lane(split, place, firesAtMillis))),
    splits.length > MOST_SPLITS ? element("p", { class: "card-foot count" }, `${splits.length - MOST_SPLITS} more, none of them slower.`) : null);
}

function lane(split, place, firesAtMillis) {
  const track = bar(split.activity === "ended" ? 1 : place(split.watermarkMillis), split.holds ? "warn" : split.activity === "active" ? "good" : "", `Event time of ${split.split}`);
  if (firesAtMillis !== null) {
    track.append(element("i", { title: "End of the next window" }));
    track.lastChild.style.left = `${place(firesAtMillis) * 100}%`;
  }
  return element("li", { class: split.holds ? "holds" : null },
    element("div", {}, element("strong", {}, split.split), " ", split.holds ? pill("holds the watermark", "warn") : pill(split.activity === "active" ? "" : split.activity),
      element("p", { class: "origin" }, `${split.topic} · ${plural(split.rows, "row")}${split.lag ? ` · lag ${short(split.lag)}` : ""}`)),
    track,
    element("time", {}, split.watermarkMillis === null ? "–" : eventTime(split.watermarkMillis)));
}
