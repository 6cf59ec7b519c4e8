// The results of commands. Each names its command, and disappears by itself.

import { ask, orNull } from "./api.js";
import { clock, when } from "./format.js";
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

// ---- what ends after its command has returned

// Milliseconds. A state that is requested sooner after an event may not show it yet.
const SETTLED_AFTER = 2000;

// Milliseconds. Patroni publishes a member's state only once per cycle, which is shorter than the default ttl.
const PUBLISHED_AFTER = 30_000;

// Each takes a state of the cluster, and returns true when it has reported the end.
const followers = new Set();

// The scheduled switchover, and the member's time when it was last seen.
let scheduled = null;

// Reports the end of scheduled switchovers and of clones.
export function followOutcomes(state) {
  const current = state.cluster.scheduled_switchover;
  if (scheduled && !current) followSwitchover(scheduled);
  scheduled = current ? { ...current, seenAt: Date.parse(state.live.at) } : null;
  for (const follower of followers) if (follower(state)) followers.delete(follower);
}

function follow(follower) {
  const from = Date.now() + SETTLED_AFTER;
  followers.add(state => state.shownAt > from && follower(state));
}

function followSwitchover({ at, from, seenAt }) {
  const report = reporter(`Switchover scheduled for ${when(at)}`);
  follow(({ live }) => {
    if (!live.leader) return false;
    orNull(ask("/leader-changes")).then(history => {
      const change = history?.changes.findLast(one => Date.parse(one.at) >= seenAt - SETTLED_AFTER);
      if (change?.kind === "abandoned") report("warn", `It did not take place: ${change.reason}`);
      else if (live.leader !== from && Date.parse(live.at) < Date.parse(at)) report("warn", `It was dropped, because ${live.leader} has become the leader.`);
      else if (live.leader !== from) report("info", `${live.leader} is now the leader. ${change?.reason ?? ""}`);
      else report("warn", history && !history.unavailable.length ? "It was cancelled." : "It is no longer scheduled, and the leader has not changed.");
    });
    return true;
  });
}

// Shows the progress of a member's clone, until the member replicates again.
export function followClone(name) {
  const report = reporter(`Reinitialize ${name}`);
  const begunAt = Date.now();
  let shown, hasStopped = false;
  follow(({ cluster, lives, shownAt }) => {
    const member = cluster.members.find(m => m.name === name), live = lives[name];
    const alarm = live?.alarms[0], replicates = ["streaming", "in archive recovery"].includes(member?.state);
    hasStopped ||= !replicates;
    if (!live && !hasStopped && shownAt < begunAt + PUBLISHED_AFTER) return false;
    const [kind, text] = !member ? ["bad", `${name} has left the cluster, so the result is unknown.`]
      : live?.task ? ["info", `${live.task}${live.task_detail ? ` (${live.task_detail})` : ""}…`]
      : replicates ? ["good", `${name} was reinitialized, and replicates again.`]
      : alarm ? ["warn", `${name} is not ready yet: ${alarm.message}`] : ["info", `${name} is ${member.state}…`];
    if (text !== shown) report(kind, shown = text);
    return kind === "good" || kind === "bad";
  });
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
