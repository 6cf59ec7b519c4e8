// The results of commands. Each names its command, and disappears by itself.

import { clock } from "./format.js";
import { make, show } from "./page.js";

// Milliseconds. A failure stays longer, because it has to be read.
const LIFETIMES = { good: 15_000, bad: 60_000 };

const results = new Map();
let count = 0;

// Returns the function that shows the progress (`info`) or the result (`good`, `bad`) of one command.
// holds: whether a state of the cluster still agrees with the result.
export function reporter(command, holds = () => true) {
  const key = `result ${++count}`;
  return (kind, text) => {
    if (kind === "good") removeIf(other => other.kind === "good");
    results.set(key, { command, kind, text, holds, at: Date.now() });
    if (kind in LIFETIMES) setTimeout(() => remove(key), LIFETIMES[kind]);
    render();
  };
}

// Removes the successes that a later state contradicts.
export function removeOutdated(state) {
  removeIf(result => result.kind === "good" && state.shownAt > result.at && !result.holds(state));
}

function removeIf(outdated) {
  for (const [key, result] of results) if (outdated(result)) remove(key);
}

function remove(key) {
  results.delete(key);
  render();
}

function render() {
  show("results", [...results].map(([key, { command, kind, text, at }]) => make("div", { class: kind, "data-key": key },
    make("span", {}, make("small", {}, `${command}, ${clock(at)}`), text),
    make("button", { type: "button", "aria-label": `Close the result of ${command}`, onclick: () => remove(key) }, "×"))));
}
