// The disk of log and state, and when it will be full.

import { addView } from "./store.js";
import { bytes, element, setText, uptime } from "./format.js";
import { head } from "./widgets.js";

function forecast({ growthBytesPerDay, fullInSeconds }) {
  if (fullInSeconds === 0) return "It is full, so new events are refused.";
  if (growthBytesPerDay === null) return "Its growth is being measured.";
  return fullInSeconds === null ? "It is not filling up." : `At ${bytes(growthBytesPerDay)} a day, it will be full in ${uptime(fullInSeconds * 1000)}.`;
}

const describe = (disk) => `${bytes(disk.freeBytes)} of ${bytes(disk.totalBytes)} free. ${forecast(disk)}`;

/** For the list of problems: one if the disk will be full soon, else none. */
export function diskProblems(disk) {
  if (!disk?.urgent) return [];
  const isFull = disk.fullInSeconds === 0;
  const days = Math.ceil(disk.fullInSeconds / 86400);
  const title = isFull ? "The disk is full" : `The disk will be full within ${days === 1 ? "a day" : `${days} days`}`;
  return [{ pipeline: null, title, message: "New events are refused while only the reserve is free.", hint: "Give tables a retention, or enlarge the disk.", since: null, retryAt: null, isMild: !isFull }];
}

export function diskCard(signal) {
  const text = element("p", { class: "card-foot" });
  const host = element("section", { class: "card", id: "disk" }, head("Disk"), text);
  addView(({ status }) => {
    host.hidden = !status?.disk;
    if (status?.disk) setText(text, describe(status.disk));
  }, signal);
  return host;
}
