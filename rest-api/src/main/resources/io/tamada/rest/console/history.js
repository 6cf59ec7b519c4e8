// The leader changes, as the member explains them, and the journal of one member.

import { ask } from "./api.js";
import { ago, clock, when } from "./format.js";
import { make, show } from "./page.js";

// Milliseconds. The member reads all journals for an answer, so the page asks less often when it expects nothing new.
const UNSETTLED_EVERY = 4000, SETTLED_EVERY = 60_000, RECENT = 15_000;

let known = null, askedIn = null, dueAt = 0, asking = false;

// situation: changes whenever the leader does, or a member comes or goes.
export async function refreshHistory(situation) {
  if (asking || (situation === askedIn && Date.now() < dueAt)) return;
  asking = true;
  let remark;
  try {
    known = await ask("/leader-changes");
    const settled = !known.unavailable.length && !known.changes.some(change => Date.now() - Date.parse(change.at) < RECENT);
    askedIn = situation;
    dueAt = Date.now() + (settled ? SETTLED_EVERY : UNSETTLED_EVERY);
    if (known.unavailable.length) remark = `This may be incomplete: no journal from ${known.unavailable.join(", ")}.`;
    else if (!known.changes.length) remark = "No leader changes since the cluster was created.";
  } catch (problem) {
    dueAt = 0;
    remark = `${known ? "Newer" : "The"} leader changes are unknown. ${problem.message}`;
  }
  asking = false;
  show("history", [...(known?.changes ?? []).map(item), ...(remark ? [note(remark)] : [])]);
}

const note = text => make("li", { class: "quiet", "data-key": "note" }, text);

function item({ from, to, at, kind, reason, timeline_switch: line, steps }) {
  const names = kind === "abandoned" ? `switchover from ${from}` : from !== null && from === to ? to : `${from ?? "unknown"} → ${to ?? "unknown"}`;
  return make("li", { "data-key": `change ${to} ${at}` },
    make("p", { class: "change" },
      make("span", { class: `kind ${["failover", "abandoned"].includes(kind) ? "warn" : ""}` }, kind[0].toUpperCase() + kind.slice(1)),
      make("strong", {}, names),
      at && make("time", { datetime: at, title: when(at), class: "quiet" }, `${when(at)}, ${ago(at)}`)),
    make("p", {}, reason),
    (steps.length > 0 || line) && make("details", {},
      make("summary", {}, `Step by step${from ? ` from ${from}` : ""}${to ? ` to ${to}` : ""}`),
      make("ol", { class: "steps" }, ...steps.map(step)),
      line && make("p", { class: "quiet" }, `Timeline ${line.timeline} ended at ${line.lsn}; reason recorded by PostgreSQL: ${line.reason}`)));
}

function step(entry, i, all) {
  const passed = (Date.parse(entry.at) - Date.parse(all[0].at)) / 1000;
  const outcome = ["", "done", "applied", "granted"].includes(entry.outcome) ? "" : ` (${entry.outcome})`;
  return make("li", {}, make("span", { class: "quiet number" }, i === 0 ? clock(entry.at) : `+${passed.toFixed(2)} s`),
    make("span", { class: "who" }, entry.member),
    make("span", {}, entry.decision + outcome, ...entry.because.map(line => make("small", {}, line))));
}

// journal: null if it could not be read.
export function showJournal(name, journal) {
  if (!Array.isArray(journal)) return show("journal", [note(`The decisions of ${name} are unknown: it does not respond, or runs Patroni.`)]);
  show("journal", journal.toReversed().map(entry => make("li", { "data-key": `decision ${name} ${entry.sequence}` },
    make("time", { datetime: entry.at, title: when(entry.at), class: "quiet number" }, clock(entry.at)),
    make("span", {}, entry.decision, entry.times > 1 ? make("span", { class: "quiet" }, ` × ${entry.times}`) : null,
      ...[...entry.because, ["", "done"].includes(entry.outcome) ? "" : entry.outcome].filter(line => line).map(line => make("small", {}, line))))));
}
