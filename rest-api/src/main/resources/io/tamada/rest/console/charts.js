// Line charts of the last hour, drawn as SVG. The pointer and the arrow keys select a sample.

import { bytes, clock, lsn } from "./format.js";
import { make } from "./page.js";

const SVG = "http://www.w3.org/2000/svg";
const HEIGHT = 168, LEFT = 64, RIGHT = 8, BOTTOM = 22, TOP = 12;
const COLOURS = 7;

// The width of a letter of a label, generously.
const LETTER = 8;

export const colourOf = index => `c${index % COLOURS}`;

// Lag of each member behind the primary, per sample; the leader itself is left out.
export function lagSeries(samples, names) {
  return names.map((name, i) => ({ name, colour: colourOf(i), values: samples.map(s =>
    name === s.leader || !(name in s.members) ? null : Math.max(0, s.position - s.members[name])) }));
}

// Bytes of WAL written per second, between consecutive samples, with the position reached.
export function walSeries(samples) {
  return [{ name: "written", colour: "wal", notes: samples.map(s => ` up to ${lsn(s.position)}`), values: samples.map((s, i) => {
    if (i === 0) return null;
    const passed = (Date.parse(s.at) - Date.parse(samples[i - 1].at)) / 1000;
    return passed > 0 ? Math.max(0, s.position - samples[i - 1].position) / passed : null;
  }) }];
}

// One line per series; null leaves a gap. Changes of leader are marked.
export function draw(box, title, samples, series, suffix) {
  const width = box.clientWidth || 600;
  const most = ceiling(Math.max(0, ...series.flatMap(s => s.values.filter(v => v !== null))));
  const times = samples.map(s => Date.parse(s.at));
  const first = times[0] ?? 0, span = Math.max(1, times[times.length - 1] - first);
  const x = i => LEFT + (width - LEFT - RIGHT) * (times[i] - first) / span;
  const y = value => HEIGHT - BOTTOM - (HEIGHT - BOTTOM - TOP) * value / most;

  const svg = element("svg", { viewBox: `0 0 ${width} ${HEIGHT}`, "aria-hidden": true });
  for (const value of [0, most / 2, most]) {
    svg.append(element("line", { class: "axis", x1: LEFT, x2: width - RIGHT, y1: y(value), y2: y(value) }),
      text(LEFT - 8, y(value) + 4, bytes(value) + suffix, "end"));
  }
  if (samples.length > 1) {
    const marks = width > 500 ? 4 : 2;
    for (let i = 0; i <= marks; i++) {
      const at = first + span * i / marks;
      svg.append(text(LEFT + (width - LEFT - RIGHT) * i / marks, HEIGHT - 5, clock(at, span < 600_000), i === 0 ? "start" : i === marks ? "end" : "middle"));
    }
  }
  // The newest names come first. One that would overlap another is left out, and is read with its sample.
  let free = Infinity;
  for (let i = samples.length - 1; i > 0; i--) {
    const { leader } = samples[i];
    if (!leader || leader === samples[i - 1].leader) continue;
    svg.append(element("line", { class: "change", x1: x(i), x2: x(i), y1: TOP, y2: HEIGHT - BOTTOM }));
    const length = leader.length * LETTER, start = x(i) + 4 + length > width ? x(i) - 4 - length : x(i) + 4;
    if (start + length > free) continue;
    svg.append(text(start, TOP + 8, leader, "start"));
    free = start;
  }
  for (const line of series) svg.append(element("path", { class: line.colour, d: path(line.values, x, y) }));
  const cursor = element("line", { class: "cursor", y1: TOP, y2: HEIGHT - BOTTOM, visibility: "hidden" });
  svg.append(cursor);

  const readings = i => series.filter(s => s.values[i] !== null && s.values[i] !== undefined).map(s =>
    [s, `${series.length > 1 ? s.name + " " : ""}${bytes(s.values[i])}${suffix}${s.notes?.[i] ?? ""}`]);
  const output = make("output", { class: "reading" });
  const read = i => {
    const index = i ?? samples.length - 1;
    cursor.setAttribute("visibility", i === null ? "hidden" : "visible");
    if (i !== null) for (const end of ["x1", "x2"]) cursor.setAttribute(end, x(i));
    output.replaceChildren(...(samples.length ? [make("span", { class: "quiet" }, i === null ? "now" : `${clock(samples[index].at)}, leader ${samples[index].leader ?? "none"}`),
      ...readings(index).map(([s, reading]) => make("span", { class: `key ${s.colour}` }, reading)),
      // A line keeps its entry in the legend where it has a gap.
      ...series.filter(s => s.values[index] === null && s.values.some(value => value !== null))
        .map(s => make("span", { class: `key ${s.colour}` }, `${s.name} –`))] : ["no data yet"]));
  };
  box.replaceChildren(svg);
  box.previousElementSibling.querySelector("output")?.remove();
  box.previousElementSibling.append(output);
  box.setAttribute("aria-label", `${title}: ${samples.length ? `now ${readings(samples.length - 1).map(([, r]) => r).join(", ") || "unknown"}; scale up to ${bytes(most)}${suffix}` : "no data yet"}`);

  let chosen = null;
  // The time of the chosen sample outlives this drawing.
  const choose = i => {
    box.dataset.chosen = samples[i]?.at ?? "";
    read(chosen = i);
  };
  box.onpointermove = event => {
    if (!samples.length) return;
    const at = event.clientX - box.getBoundingClientRect().left;
    choose(samples.reduce((best, _, i) => Math.abs(x(i) - at) < Math.abs(x(best) - at) ? i : best, 0));
  };
  box.onpointerleave = box.onblur = () => choose(null);
  box.onkeydown = event => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step || !samples.length) return;
    event.preventDefault();
    choose(Math.min(samples.length - 1, Math.max(0, (chosen ?? samples.length) + step)));
  };
  const kept = samples.findIndex(s => s.at === box.dataset.chosen);
  choose(kept < 0 ? null : kept);
}

// The next round number of bytes.
function ceiling(value) {
  let unit = 1;
  while (value > 1000 * unit) unit *= 1024;
  return [1, 2, 4, 10, 20, 40, 100, 200, 400, 1000].map(n => n * unit).find(n => n >= value && (unit > 1 || n >= 10));
}

function path(values, x, y) {
  let result = "", drawing = false;
  values.forEach((value, i) => {
    if (value !== null) result += `${drawing ? "L" : "M"}${x(i).toFixed(1)} ${y(value).toFixed(1)}`;
    drawing = value !== null;
  });
  return result;
}

function text(x, y, content, anchor) {
  const node = element("text", { x, y, "text-anchor": anchor });
  node.textContent = content;
  return node;
}

function element(name, attributes) {
  const node = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  return node;
}
