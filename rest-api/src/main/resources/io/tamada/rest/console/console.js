// Entry point of the console: shows this member's live view of the cluster.

import { ask, askMember, follow, identified, isAnonymous, orNull, pause, Refused, signedInAs, signOut } from "./api.js";
import { draw, lagSeries, walSeries } from "./charts.js";
import { commands } from "./commands.js";
import { refreshHistory, showJournal } from "./history.js";
import { seconds } from "./format.js";
import { $, make, say, show } from "./page.js";
import { followOutcomes, removeOutdated } from "./results.js";
import { isReachable, notices, ownAlarms, showLease, showMembers } from "./topology.js";

const EVERY = 5000, LEASE_EVERY = 1000, CHARTS_EVERY = 10_000;

// After this time without a complete refresh, the page no longer claims to know the cluster's state.
const STALE_AFTER = 2 * EVERY + 2000;

const COLORS = { healthy: "good", degraded: "warn", unknown: "warn", unavailable: "bad" };

// Requests to unreachable members take seconds to fail. The page renders without waiting for them.
const OTHERS_WITHIN = 300;

// live: this member's /live document. lives: that of each member. leaderAt: when the leader was last queried.
// verdict: this member's /verdict document. shownAt: when the displayed data was requested.
const state = { live: null, cluster: null, verdict: null, lives: {}, leaderAt: 0, shownAt: null };

const actions = commands(state, soon);

// ---- refreshing

async function refresh() {
  const askedAt = Date.now();
  // A member that has not read the DCS yet judges only itself, so the verdict must not be older than the list.
  const members = ask("/cluster");
  const answers = await Promise.allSettled([ask("/live"), members.then(() => ask("/verdict")), members]);
  const [live, verdict, cluster] = answers.map(answer => answer.value);
  showReader();
  const failed = answers.find(answer => answer.status === "rejected");
  if (failed) return lost(failed.reason, live);
  const names = cluster.members.map(m => m.name).filter(name => name !== live.name);
  Object.assign(state, { live, cluster, verdict, shownAt: askedAt });
  state.lives = Object.fromEntries(names.map(name => [name, state.lives[name]]));
  know(live.name, live);
  await Promise.race([Promise.all(names.map(refreshMember)), pause(OTHERS_WITHIN)]);
  showAll();
  refreshHistory(JSON.stringify([verdict.leader, verdict.healthy_members, cluster.members.map(m => [m.name, m.state, m.timeline])]));
  refreshJournal();
}

// The members that have ever sent their /live document. A later request also fails if this member is the one that is lost.
const withConsole = new Set();

function know(name, live) {
  if (live) withConsole.add(name);
  state.lives[name] = live;
  if (name === state.live.leader) state.leaderAt = performance.now();
}

const asked = new Set();

async function refreshMember(name) {
  if (asked.has(name)) return;
  asked.add(name);
  know(name, await orNull(name === state.live.name ? ask("/live") : askMember(name, "live")));
  asked.delete(name);
}

// live: this member's own state, if only that of the cluster is missing.
function lost(problem, live) {
  if (!(problem instanceof Refused)) stale("This member is not responding, so the state of the cluster is unknown; retrying…");
  else stale(problem.status === 401 ? "Sign in to see the cluster" : `The state of the cluster is unknown. ${problem.message}; retrying…`);
  if (live) show("notices", ownAlarms(live));
}

function stale(why) {
  health("bad", why);
  document.body.classList.add("stale");
  say("failover", "");
}

// Uses the wall clock, which also runs while the computer sleeps.
function showAge() {
  if (state.shownAt === null) return;
  const age = Date.now() - state.shownAt, store = state.live.store;
  const ofStore = store.reachable || store.age_ms === null ? "" : `; the DCS was last read ${seconds(age + store.age_ms, 0)} ago`;
  say("age", `Updated ${seconds(age, 0)} ago${ofStore}`);
  if (age > STALE_AFTER && !document.body.classList.contains("stale")) stale("What is shown is outdated; updating…");
}

function showAll() {
  const { live, cluster, verdict } = state, members = cluster.members;
  say("scope", live.scope);
  document.title = `${live.scope} – Tamada`;
  document.body.classList.remove("stale");
  const title = (verdict.activity ?? verdict.state).replace(/^./, first => first.toUpperCase());
  // With an activity, such as a switchover, the cluster gets a leader by itself.
  health(verdict.activity ? "warn" : COLORS[verdict.state],
    [title, verdict.leader ? `${verdict.leader} is the leader` : verdict.state === "unknown" ? "the leader does not respond" : "no leader is serving",
      `${verdict.healthy_members.length} of ${verdict.members.length + verdict.missing.length} members healthy`,
      ...(live.paused ? ["paused: no automatic failover"] : [])].join(" · "));
  say("failover", verdict.message);
  removeOutdated(state);
  followOutcomes(state);
  showOtherConsoles(members.filter(m => m.name !== live.name && withConsole.has(m.name) && isReachable(m.name, verdict)));
  showAge();
  show("notices", notices(cluster, live, verdict, actions));
  showMembers(cluster, state.lives, live.name, verdict, actions);
  showLease(state.lives[live.leader], state.leaderAt);
  say("pause", live.paused ? "Resume…" : "Pause…");
  showWhose(members.map(m => m.name));
}

// The links are visible only while this member gives no current state.
function showOtherConsoles(members) {
  const links = members.filter(m => /^https?:\/\//.test(m.api_url) && URL.canParse(m.api_url))
    .map(m => make("a", { href: new URL("console/", m.api_url), "data-key": `console ${m.name}` }, m.name));
  show("others", links.length ? [make("span", {}, "Other consoles:"), ...links] : []);
}

function health(kind, text) {
  $("summary").className = kind;
  say("summary", text);
}

function showReader() {
  const user = signedInAs();
  say("reader", user ? `Sign out ${user}` : "Sign in");
  $("reader").hidden = !user && !isAnonymous();
}

// The lease is polled more often than the rest of the page.
function refreshLease() {
  if (state.live?.leader && !document.hidden) refreshMember(state.live.leader);
}

// ---- the journal of one member

function showWhose(names) {
  const select = $("whose");
  if ([...select.options].map(o => o.value).join() === names.join()) return;
  const chosen = select.value || state.live.name;
  select.replaceChildren(...names.map(name => new Option(name, name, false, name === chosen)));
}

async function refreshJournal() {
  const whose = $("whose").value;
  const journal = whose ? await orNull(askMember(whose, "journal?limit=60")) : null;
  if (whose === $("whose").value) showJournal(whose, journal);
}

// ---- the last hour

async function refreshCharts() {
  const trend = document.hidden ? null : await orNull(ask("/trend"));
  if (trend === null) return;
  const samples = trend.samples, names = [...new Set(samples.flatMap(s => Object.keys(s.members)))].sort();
  draw($("lag-chart"), "Replication lag", samples, lagSeries(samples, names), "");
  draw($("wal-chart"), "WAL written", samples, walSeries(samples), "/s");
}

// ---- startup and timers

let refreshing = null, again = false;

// Runs one refresh at a time, and one more if an event arrived during it.
async function soon() {
  if (refreshing) { again = true; return; }
  refreshing = refresh();
  try { await refreshing; } finally { refreshing = null; }
  if (again) { again = false; setTimeout(soon, 100); }
}

$("switchover").addEventListener("click", () => state.live && actions.switchover());
$("pause").addEventListener("click", () => state.live && actions.pause());
$("config").addEventListener("click", () => actions.config());
$("whose").addEventListener("change", refreshJournal);
$("reader").addEventListener("click", async () => {
  if (signedInAs()) signOut(); else await identified();
  soon();
});
addEventListener("resize", refreshCharts);
document.addEventListener("visibilitychange", () => { if (!document.hidden) { showAge(); soon(); refreshCharts(); } });
setInterval(() => showLease(state.lives[state.live?.leader], state.leaderAt), 100);
setInterval(refreshLease, LEASE_EVERY);
setInterval(showAge, 500);
setInterval(() => { if (!document.hidden) soon(); }, EVERY);
setInterval(refreshCharts, CHARTS_EVERY);
soon();
refreshCharts();
follow(soon);
