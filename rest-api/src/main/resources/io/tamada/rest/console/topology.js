// Member cards: roles, replication topology and lag.

import { bytes, seconds, SEVERITY_COLORS, when } from "./format.js";
import { $, keepingFocus, make, say, show } from "./page.js";

const isLeader = member => ["leader", "promoted", "standby_leader"].includes(member.role);

const ROLES = { leader: "Leader", promoted: "Promoted", standby_leader: "Standby leader", sync_standby: "Sync standby",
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
export function showMembers(cluster, lives, self, verdict, actions) {
  const all = ordered(cluster.members);
  // The verdict was read after the list, so a member that has just left can be in both.
  const missing = verdict.missing.filter(name => !cluster.members.some(m => m.name === name));
  const card = ([member, depth]) => cardOf(member, depth, lives[member.name], member.name === self, verdict, actions);
  // A card moves from one list to the other when the leader changes.
  keepingFocus(() => {
    show("leader", all.filter(([m]) => isLeader(m)).map(card));
    show("replicas", [...all.filter(([m]) => !isLeader(m)).map(card), ...missing.map(name => missingCard(name, verdict, actions))]);
    $("leader").hidden = !all.some(([m]) => isLeader(m));
  });
}

const isDrained = (name, verdict) => verdict.reasons.some(({ member, code }) => member === name && ["member_drained", "member_away"].includes(code));

export const isReachable = (name, verdict) => !verdict.reasons.some(({ member, code }) => member === name && ["member_unreachable", "member_away"].includes(code));

function missingCard(name, verdict, actions) {
  const drained = isDrained(name, verdict);
  return make("li", { class: "member warn missing", "data-key": `missing ${name}`, "data-depth": 1 },
    make("div", { class: "card" },
      make("div", { class: "name" }, make("h3", {}, name)),
      make("p", { class: "state" }, drained ? "drained" : "missing"),
      make("div", { class: "member-actions" },
        drained ? make("button", { type: "button", "data-key": `undrain ${name}`, "aria-label": `Undrain ${name}`, onclick: () => actions.undrain({ name }) }, "Undrain…") : null,
        make("button", { type: "button", "data-key": `Remove ${name}`, "aria-label": `Remove ${name}`, onclick: () => actions.remove(name) }, "Remove…"))));
}

function cardOf(member, depth, live, isSelf, verdict, actions) {
  const leads = isLeader(member);
  const button = (text, action) => make("button", { type: "button", "data-key": `${action.name} ${member.name}`,
    "aria-label": `${text.replace("…", "")} ${member.name}`, onclick: () => action(member) }, text);
  // The critical reasons come first.
  const reasons = verdict.reasons.filter(reason => reason.member === member.name);
  const health = reasons.length ? SEVERITY_COLORS[reasons[0].severity] : "good";
  const card = make("li", { class: `member ${health}${leads ? " leads" : ""}`, "data-key": `member ${member.name}`, "data-depth": Math.min(depth, 4) },
    make("div", { class: "card" },
      make("div", { class: "name" },
        make("h3", {}, member.name),
        make("span", { class: "role" }, ROLES[member.role] || member.role),
        isSelf && make("span", { class: "quiet", title: "This member serves the console" }, "this member")),
      make("p", { class: "state" }, isReachable(member.name, verdict) ? doing(member, live) : `unreachable · last published as ${member.state}`),
      leads ? leaseOf() : lagOf(member),
      facts(member, live),
      make("div", { class: "member-actions" },
        leads ? button("Switch over…", actions.switchover) : button("Make leader…", actions.switchover),
        button("Restart…", actions.restart),
        member.tags?.drained || isDrained(member.name, verdict) ? button("Undrain…", actions.undrain) : button("Drain…", actions.drain),
        button("Tag…", actions.tag),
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

// key: stays the same while the text changes.
function notice(key, kind, text, button = null, action = null, details = []) {
  return make("li", { class: kind, "data-key": `notice ${key}` },
    make("span", {}, text, ...details), button && make("button", { type: "button", onclick: action }, button));
}

// Returns the notices of a member that cannot say anything about the others.
export const ownAlarms = live => live.alarms.map(alarm =>
  notice(`${live.name} ${alarm.code}`, SEVERITY_COLORS[alarm.severity], `${live.name}: ${alarm.message}`, null, null, [make("small", {}, alarm.remedy)]));

// Returns the notices, most urgent first. Each may have a button.
export function notices(cluster, live, verdict, actions) {
  const result = [];
  const add = (...parts) => result.push(notice(...parts));
  const buttons = { cluster_paused: ["Resume…", actions.pause], no_leader: live.paused && ["Choose a leader…", () => actions.switchover()] };
  const title = reason => `${reason.member ?? "Cluster"}: ${reason.message}`;
  for (const [index, group] of Map.groupBy(verdict.reasons, (reason, i) => reason.cause ?? i)) {
    const cause = verdict.reasons[index], { severity } = group[0];
    const [button, action] = group.map(reason => reason.member === null && buttons[reason.code]).find(found => found) ?? [];
    add(`${cause.member} ${cause.code}`, SEVERITY_COLORS[severity], title(cause), button, action, [
      make("small", {}, [severity, cause.since && `since ${when(cause.since)}`, cause.remedy].filter(part => part).join(" · ")),
      // Only an alarm that a member has raised has a time, and a remedy of its own.
      ...group.filter(reason => reason !== cause).map(reason =>
        make("small", { class: "consequence" }, title(reason), reason.since && reason.remedy ? `; ${reason.remedy}` : ""))]);
  }
  const planned = cluster.scheduled_switchover;
  if (planned) {
    const obstacle = planned.from && live.leader && planned.from !== live.leader ? `will not take place, because ${planned.from} is no longer the leader`
      : !live.paused ? null : Date.parse(planned.at) < Date.parse(live.at) ? "was missed, because the cluster is paused" : "will not take place while the cluster is paused";
    add("switchover", obstacle ? "warn" : "info", `Switchover ${planned.to ? `to ${planned.to} ` : ""}on ${when(planned.at)}${obstacle ? ` ${obstacle}` : ""}`,
      "Cancel it…", actions.cancelSwitchover);
  }
  for (const member of cluster.members) {
    if (!member.scheduled_restart?.schedule) continue;
    add(`restart ${member.name}`, "info", `Restart of ${member.name} on ${when(member.scheduled_restart.schedule)}`, "Cancel it…", () => actions.cancelRestart(member));
  }
  const order = live.restart_order;
  for (const [changes, members] of Map.groupBy(cluster.members.filter(m => m.pending_restart), changesOf)) {
    const next = members.find(m => m.name === order?.members[0]);
    add(`pending ${changes}`, "warn", `${members.map(m => m.name).join(", ")} ${members.length === 1 ? "needs" : "need"} a restart${changes && ` to change ${changes}`}.`,
      next && `Restart ${next.name}…`, () => actions.restart(next), order?.members.length > 1 ? [make("small", {}, order.message)] : []);
  }
  for (const problem of live.configuration_problems ?? []) add(problem, "warn", `Configuration: ${problem}`, "Edit…", actions.config);
  return result;
}
