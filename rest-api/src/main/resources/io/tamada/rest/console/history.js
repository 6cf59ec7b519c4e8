// Leader changes: PostgreSQL's timeline history, explained by the journals of the old and new leader.

import { askMember, orNull } from "./api.js";
import { ago, clock, lsn, when } from "./format.js";
import { make, show } from "./page.js";

const SHOWN = 20;

// Journal rules of a member in steady state.
const STEADY = /^(leads|follows)/;

// Journal rules of a leader. A term can end before its first cycle in steady state.
const LEADING = /^(leads|bootstrap_lead$|promote$)/;

// Rules by which a leader steps down, with the label shown for each.
const STEP_DOWN_LABELS = {
  hand_over: "Switchover", leave_hands_over: "Handover", leave_stops: "Handover", leave_releases: "Handover",
  release_crashed: "Failover", release_cannot_start: "Failover",
  hung: "Failover", start_too_slow: "Failover", stop_before_edge: "Failover", fence_at_edge: "Failover", demote_without_watchdog: "Failover",
  release_without_data: "Failover", release_broken_data: "Failover", release_down_in_pause: "Failover", cannot_promote: "Failover",
};

// Explanations, cached by timeline. A recent change is fetched again because its journal entries may be incomplete.
const stories = new Map();
const FRESH = 5000;

const keyOf = change => `${change.timeline} ${change.at}`;

// Where a member's part in a change begins. The winner may already lead when it records the time of the change.
const lastAsLeader = entries => entries.findLastIndex(e => LEADING.test(e.rule));
// Repeated attempts to promote belong to the same change.
function lastBeforePromotion(entries) {
  const promotion = entries.findLastIndex(e => e.rule === "promote");
  return entries.findLastIndex((e, i) => /^follows/.test(e.rule) || (i < promotion && e.rule !== "promote" && LEADING.test(e.rule)));
}

// Returns a member's decisions from its last steady state up to `until`. Members in `unreachable` are not queried again.
async function stepsOf(name, lastSteady, until, unreachable) {
  const entries = unreachable.has(name) ? null : await orNull(askMember(name, `journal?limit=200&until=${encodeURIComponent(until)}`));
  if (entries === null) {
    unreachable.add(name);
    return [];
  }
  return entries.slice(Math.max(0, lastSteady(entries))).map(entry => ({ ...entry, name }));
}

async function storyOf({ before, at, leader: after }, unreachable) {
  const won = await stepsOf(after, lastBeforePromotion, at, unreachable);
  const other = won.map(e => /^(?!nobody leads)(\S+) (?:leads|is the leader)/.exec(e.seen)?.[1]).find(name => name && name !== after);
  const former = before ?? other ?? (beginsAsLeader(won) ? after : undefined);
  // Allow for clock skew between the members.
  const soonAfter = new Date(Date.parse(at) + 1000).toISOString();
  const lost = former && former !== after ? await stepsOf(former, lastAsLeader, soonAfter, unreachable) : [];
  // Without the end of its term, the former leader's much older entries are about something else.
  const near = beginsAsLeader(lost) ? lost : lost.filter(e => Date.parse(at) - Date.parse(e.at) < 120_000);
  const steps = [...won, ...near].filter(e => !STEADY.test(e.rule)).sort((a, b) => a.at < b.at ? -1 : 1);
  return { former, steps, ...(former === after ? resumed(after, won) : cause(former, after, won, near)) };
}

const beginsAsLeader = steps => LEADING.test(steps[0]?.rule);

// A leader that succeeds itself, as after a stop of the whole cluster, has not failed over.
function resumed(name, steps) {
  const gave = steps.find(e => e.rule in STEP_DOWN_LABELS);
  if (STEP_DOWN_LABELS[gave?.rule] === "Handover") return { kind: "Restart", why: `${name} was shut down, and resumed as the leader.` };
  return { kind: "Change", why: gave ? `${name}: ${gave.decision}. It resumed as the leader.` : `${name} resumed as the leader.` };
}

function cause(former, after, won, lost) {
  const gave = lost.find(e => e.rule in STEP_DOWN_LABELS);
  const race = won.findLast(e => e.rule === "win_race");
  // The former leader's journal may be lost, so the winner notes the request too.
  if (gave ? gave.rule === "hand_over" : race?.because.includes("a switchover was requested")) {
    return { kind: "Switchover", why: `${former ?? "The leader"} handed over to ${after}, as requested.` };
  }
  if (gave) return { kind: STEP_DOWN_LABELS[gave.rule], why: `${former}: ${gave.decision}` };
  if (won.some(e => e.rule === "clear_won_request")) return { kind: "Failover", why: `Manual failover to ${after}.` };
  if (!lost.length && race?.because.includes(`${former} was the leader and has shut down`)) {
    return { kind: "Handover", why: `${former} was shut down.` };
  }
  const reason = race?.because.find(line => line.startsWith(`${former} `));
  if (reason) return { kind: "Failover", why: `${reason}. ${after} had all known WAL.` };
  return { kind: won.length ? "Failover" : "Change", why: won.length ? `The lease of ${former ?? "the leader"} expired.` : "" };
}

let changes = [], explaining = false;

export async function showHistory(history) {
  changes = history.slice(-SHOWN).map(([timeline, end, reason, at, leader], i, all) =>
    ({ timeline, end, reason, at, leader, before: all[i - 1]?.[4] ?? null })).reverse();
  render();
  if (explaining) return;
  explaining = true;
  try { await explain(); } finally { explaining = false; }
}

async function explain() {
  const unreachable = new Set();
  for (const change of changes) {
    if (!change.at || !change.leader || stories.get(keyOf(change))?.complete) continue;
    const complete = Date.now() - Date.parse(change.at) > FRESH;
    stories.set(keyOf(change), { ...await storyOf(change, unreachable), complete });
    render();
  }
}

function render() {
  show("history", changes.length ? changes.map(item) : [make("li", { class: "quiet" }, "No leader changes since the cluster was created.")]);
}

function item(change) {
  const story = stories.get(keyOf(change));
  const former = story?.former ?? change.before;
  return make("li", {},
    make("p", { class: "change" },
      make("span", { class: `kind ${story?.kind === "Failover" ? "warn" : ""}` }, story?.kind ?? "Change"),
      make("strong", {}, former && former !== change.leader ? `${former} → ${change.leader ?? "?"}` : change.leader ?? "?"),
      change.at && make("time", { datetime: change.at, title: when(change.at), class: "quiet" }, `${when(change.at)}, ${ago(change.at)}`)),
    story?.why && make("p", {}, story.why),
    make("details", { "data-key": `change ${change.timeline}` },
      make("summary", {}, `Step by step${former ? ` from ${former}` : ""} to ${change.leader ?? "?"}`),
      make("ol", { class: "steps" }, ...(story?.steps ?? []).map(step)),
      make("p", { class: "quiet" }, `Timeline ${change.timeline} ended at ${lsn(change.end)}; reason recorded by PostgreSQL: ${change.reason}`)));
}

function step(entry, i, all) {
  const passed = (Date.parse(entry.at) - Date.parse(all[0].at)) / 1000;
  const outcome = ["", "done", "applied", "granted"].includes(entry.outcome) ? "" : ` (${entry.outcome})`;
  return make("li", {}, make("span", { class: "quiet number" }, i === 0 ? clock(entry.at) : `+${passed.toFixed(2)} s`),
    make("span", { class: "who" }, entry.name),
    make("span", {}, entry.decision + outcome, ...entry.because.map(line => make("small", {}, line))));
}

export function showJournal(journal) {
  show("journal", journal.slice().reverse().map(entry => make("li", {},
    make("time", { datetime: entry.at, title: when(entry.at), class: "quiet number" }, clock(entry.at)),
    make("span", {}, entry.decision, entry.times > 1 ? make("span", { class: "quiet" }, ` × ${entry.times}`) : null,
      ...[...entry.because, ["", "done"].includes(entry.outcome) ? "" : entry.outcome].filter(line => line).map(line => make("small", {}, line))))));
}
