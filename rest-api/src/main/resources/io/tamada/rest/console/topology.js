// Member cards: roles, replication topology and lag.

import { bytes, seconds, when } from "./format.js";
import { $, make, say, show } from "./page.js";

export const isLeader = member => member.role === "leader" || member.role === "standby_leader";
export const isHealthy = member => isLeader(member) ? member.state === "running" : member.state === "streaming";

const ROLES = { leader: "Leader", standby_leader: "Standby leader", sync_standby: "Sync standby",
  quorum_standby: "Quorum standby", replica: "Replica" };

// The leader first, then each replica after its upstream member.
function ordered(members) {
  const leader = members.find(isLeader);
  const names = new Set(members.map(m => m.name));
  const upstreamOf = member => {
    const wanted = member.tags?.replicatefrom;
    return wanted && wanted !== member.name && names.has(wanted) ? wanted : leader?.name;
  };
  const placed = new Set(), result = [];
  const place = (member, depth) => {
    if (placed.has(member.name)) return;
    placed.add(member.name);
    result.push([member, depth]);
    members.filter(m => !isLeader(m) && upstreamOf(m) === member.name).forEach(m => place(m, depth + 1));
  };
  if (leader) place(leader, 0);
  members.forEach(m => place(m, 1));
  return result;
}

// lives: the members' /live documents by name. actions: the handlers for a member's buttons.
export function showMembers(cluster, lives, self, actions) {
  const all = ordered(cluster ? cluster.members : []);
  const card = ([member, depth]) => cardOf(member, depth, lives[member.name], member.name === self, actions);
  show("leader", all.filter(([m]) => isLeader(m)).map(card));
  show("replicas", all.filter(([m]) => !isLeader(m)).map(card));
  $("leader").hidden = !all.some(([m]) => isLeader(m));
}

function cardOf(member, depth, live, isSelf, actions) {
  const leads = isLeader(member);
  const button = (text, action) => make("button", { type: "button", "data-key": `${text} ${member.name}`,
    "aria-label": `${text.replace("…", "")} ${member.name}`, onclick: () => action(member) }, text);
  const health = isHealthy(member) ? "good" : /fail|crash|stopped/.test(member.state) ? "bad" : "warn";
  const card = make("li", { class: `member ${health}${leads ? " leads" : ""}`, "data-depth": Math.min(depth, 4) },
    make("div", { class: "card" },
      make("div", { class: "name" },
        make("h3", {}, member.name),
        make("span", { class: "role" }, ROLES[member.role] || member.role),
        isSelf && make("span", { class: "quiet", title: "This member serves the console" }, "this member")),
      make("p", { class: "state" }, doing(member, live)),
      leads ? leaseOf() : lagOf(member),
      facts(member, live),
      make("div", { class: "member-actions" },
        leads ? button("Switch over…", actions.switchover) : button("Make leader…", actions.switchover),
        button("Restart…", actions.restart),
        leads ? null : button("Reinitialize…", actions.reinitialize))));
  return card;
}

// The state and the running task.
function doing(member, live) {
  const task = live?.task && `${live.task}${live.task_detail ? ` (${live.task_detail})` : ""}`;
  return [member.state, task, member.pending_restart && "pending restart"].filter(part => part).join(" · ");
}

function facts(member, live) {
  const pairs = [["Timeline", member.timeline], ["Position", isLeader(member) ? live?.lsn : member.lsn === "unknown" ? null : member.lsn],
    ["Address", member.host ? `${member.host}:${member.port}` : null]];
  return make("dl", {}, ...pairs.filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) => make("div", {}, make("dt", {}, name), make("dd", {}, String(value)))));
}

function lagOf(member) {
  const known = typeof member.lag === "number";
  return make("p", { class: "lag" }, make("strong", {}, known ? bytes(member.lag) : "unknown"), " behind");
}

// ---- lease countdown

function leaseOf() {
  const ring = document.createElementNS("http://www.w3.org/2000/svg", "svg");
  ring.setAttribute("viewBox", "0 0 64 64");
  ring.setAttribute("aria-hidden", "true");
  for (const name of ["track", "left"]) {
    const circle = document.createElementNS("http://www.w3.org/2000/svg", "circle");
    circle.setAttribute("class", name);
    for (const [key, value] of [["cx", 32], ["cy", 32], ["r", 28], ["pathLength", 100]]) circle.setAttribute(key, value);
    ring.append(circle);
  }
  return make("div", { class: "lease" }, ring,
    make("meter", { id: "lease", min: 0, max: 1, value: 0, "aria-label": "Lease" }),
    make("p", {}, make("strong", { id: "lease-left" }), make("span", { id: "lease-text", class: "quiet" }, "lease")));
}

// live: the leader's /live document; at: when it was received, on the page's clock.
export function showLease(live, at) {
  const meter = $("lease");
  if (!meter) return;
  const lease = live?.lease;
  const left = lease ? Math.max(0, lease.remaining_ms - (performance.now() - at)) : 0;
  meter.max = lease ? lease.ttl_ms : 1;
  meter.low = meter.max / 3;
  meter.value = left;
  meter.setAttribute("aria-valuetext", lease ? `${Math.round(left / 1000)} of ${lease.ttl_ms / 1000} seconds` : "unknown");
  const ring = meter.parentElement.querySelector(".left");
  ring.style.strokeDasharray = `${100 * left / meter.max} 100`;
  ring.classList.toggle("short", left < meter.low);
  say("lease-left", lease ? seconds(left) : "–");
  say("lease-text", lease ? `until lease expiry (ttl ${lease.ttl_ms / 1000} s)` : "lease status unavailable");
}

// ---- notices

// Parameter changes that require a restart of this member.
function changesOf(member) {
  return Object.entries(member.pending_restart_reason ?? {}).map(([name, c]) => `${name} from ${c.old_value} to ${c.new_value}`).join(", ");
}

// Returns the notices, most urgent first. Each may have a button.
export function notices(cluster, lives, self, actions) {
  const live = lives[self], result = [];
  const add = (kind, text, button = null, action = null) => result.push(make("li", { class: kind, "data-key": text },
    make("span", {}, text), button && make("button", { type: "button", onclick: action }, button)));
  if (!live.store.reachable) add("bad", `The DCS is unreachable; the data shown is ${seconds(live.store.age_ms ?? 0)} old.`);
  if (!live.leader) add("bad", "The cluster has no leader; writes are unavailable.", live.paused ? "Choose a leader…" : null, () => actions.switchover());
  for (const [name, said] of Object.entries(lives)) {
    if (said?.alarm) add("bad", `${name}: ${said.alarm}`);
    if (said?.watchdog_failed) add("bad", `${name} cannot become the leader: it has no usable watchdog or storage, or its data has diverged.`);
    if (said?.failsafe_active) add("warn", `${name} is running in failsafe mode because the DCS is unreachable.`);
  }
  if (live.paused) add("warn", "Paused: no automatic failover.", "Resume…", actions.pause);
  const planned = cluster?.scheduled_switchover;
  if (planned) add("info", `Switchover ${planned.to ? `to ${planned.to} ` : ""}on ${when(planned.at)}`, "Cancel it…", actions.cancelSwitchover);
  for (const member of cluster?.members ?? []) {
    if (!member.scheduled_restart?.schedule) continue;
    add("info", `Restart of ${member.name} on ${when(member.scheduled_restart.schedule)}`, "Cancel it…", () => actions.cancelRestart(member));
  }
  const waiting = Map.groupBy((cluster?.members ?? []).filter(m => m.pending_restart), changesOf);
  for (const [changes, members] of waiting) {
    const one = members.length === 1;
    add("warn", `${members.map(m => m.name).join(", ")} ${one ? "needs" : "need"} a restart${changes && ` to change ${changes}`}.`,
      one ? "Restart…" : null, () => actions.restart(members[0]));
  }
  for (const problem of live.configuration_problems ?? []) add("warn", `Configuration: ${problem}`, "Edit…", actions.config);
  return result;
}
