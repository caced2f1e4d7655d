// Sending dead letters again: one as it has been edited, or all that match.

import { given, post } from "./api.js";
import { element } from "./format.js";
import { shownText } from "./paging.js";
import { dialog, field, input, plural } from "./widgets.js";

const warning = () => element("p", { class: "origin" }, "Every consumer of the topic receives it, including those that could process the original. A window that has closed counts it as late.");
const signed = (values) => given({ ...values, by: localStorage.getItem("millrace.name") });

export function resendOne(letter, done) {
  const encoding = letter.value?.encoding ?? "utf-8";
  const editor = element("textarea", { rows: 9, spellcheck: "false" }, letter.value ? shownText(letter.value) : "");
  const untouched = editor.value;
  const hasOrigin = Boolean(letter.headers.partition);
  dialog("Send a dead letter again", [
    element("p", { class: "trouble" }, letter.headers.reason ?? ""),
    field(encoding === "hex" ? "Event, as hexadecimal digits" : "Event", editor),
    field("To topic", input("to", "", { placeholder: hasOrigin ? letter.headers.topic : "It did not come from a topic: name one", required: !hasOrigin })),
    warning(),
  ], "Send", async ({ to }) => {
    // A text field changes line breaks, so what nobody has edited is sent from the log.
    const edit = editor.value === untouched ? {} : { value: editor.value, encoding };
    const resent = await post(`/api/dead-letters/${letter.partition}/${letter.offset}/resend`, { ...signed({ to }), ...edit });
    setTimeout(done, 0, resent); // when the dialog has given the focus back
  });
}

export function resendAll(query, done) {
  const progress = element("div", { class: "outcome", role: "status" });
  const filters = Object.entries(given(query)).map(([name, value]) => `${name} “${value}”`);
  dialog("Send all dead letters again", [
    element("p", {}, `Each letter${filters.length ? ` that matches ${filters.join(" and ")}` : ""} goes back to its topic, the oldest first, unless it has been sent again before.`),
    element("div", { class: "pair" }, field("Replace this text (optional)", input("find")), field("with", input("replace"))),
    warning(),
    progress,
  ], "Send all", async (values, signal) => {
    const left = new Map();
    let sent = 0;
    let batch = {};
    try {
      do {
        batch = await post("/api/dead-letters/resend", signed({ ...query, ...values, after: batch.after, before: batch.before }));
        sent += batch.sent;
        for (const [reason, number] of Object.entries(batch.left)) left.set(reason, (left.get(reason) ?? 0) + number);
        progress.replaceChildren(element("strong", {}, `${plural(sent, "letter")} sent${batch.after ? " so far…" : "."}`), ...[...left].map(([reason, number]) => element("p", {}, `${plural(number, "letter")} skipped, because ${reason}.`)));
      } while (batch.after && !signal.aborted);
    } finally {
      done();
    }
    return "stay";
  });
}
