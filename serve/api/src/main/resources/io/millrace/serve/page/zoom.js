// A frame for a graph: it fits the window at first, and can be zoomed with buttons or Ctrl+wheel, and dragged.

import { element } from "./format.js";
import { button } from "./widgets.js";

const STEP = 1.4;
const LARGEST = 2.5;
// A graph that is too tall scrolls instead of shrinking until its text cannot be read.
const SMALLEST_FOR_HEIGHT = 0.6;
// The page's heading and toolbars take the rest of the window.
const ABOVE = 250;
const LOWEST = 320;
const FRAME_HEIGHT = `max(100vh - ${ABOVE}px, ${LOWEST}px)`;

export const frameHeight = () => Math.max(innerHeight - ABOVE, LOWEST);

/** @param image an SVG element with a viewBox, width and height */
export function zoomable(image) {
  const [width, height] = ["width", "height"].map((name) => Number(image.getAttribute(name)));
  const frame = element("div", { class: "zoom-frame" }, image);
  frame.style.maxHeight = `calc(${FRAME_HEIGHT} + 2px)`;

  function fit() {
    image.style.width = `min(100%, ${width}px, max(${FRAME_HEIGHT} * ${width / height}, ${SMALLEST_FOR_HEIGHT * width}px))`;
  }

  /** Keeps the point at x and y of the window where it is. */
  function zoom(factor, x, y) {
    const [before, outer] = [image.getBoundingClientRect(), frame.getBoundingClientRect()];
    const wanted = Math.min(before.width * factor, width * LARGEST);
    if (wanted <= Math.min(outer.width, width, Math.max((frameHeight() * width) / height, SMALLEST_FOR_HEIGHT * width)) + 1) return fit();
    [x, y] = [x ?? outer.left + outer.width / 2, y ?? outer.top + outer.height / 2];
    image.style.width = `${wanted}px`;
    const after = image.getBoundingClientRect();
    frame.scrollBy(after.left + ((x - before.left) * after.width) / before.width - x, after.top + ((y - before.top) * after.height) / before.height - y);
  }

  frame.addEventListener("wheel", (event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoom(Math.exp(-Math.max(-40, Math.min(40, event.deltaY)) / 160), event.clientX, event.clientY);
  }, { passive: false });
  frame.addEventListener("pointermove", (event) => event.pointerType === "mouse" && event.buttons === 1 && frame.scrollBy(-event.movementX, -event.movementY));
  fit();
  return element("div", { class: "zoom" }, element("div", { class: "zoom-buttons" },
    button("−", () => zoom(1 / STEP), { "aria-label": "Zoom out" }), button("Fit", fit), button("+", () => zoom(STEP), { "aria-label": "Zoom in" })), frame);
}
