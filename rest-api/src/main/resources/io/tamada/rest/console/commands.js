// The console's commands. Each asks for the same confirmation as tamadactl.

import { ask, command, Refused } from "./api.js";
import { findings } from "./config-check.js";
import { dialog, field, input, paragraph } from "./dialogs.js";
import { bytes } from "./format.js";
import { make } from "./page.js";
import { isLeader } from "./topology.js";

const of = (member, action) => `/members/${encodeURIComponent(member.name)}/${action}`;
const timestamp = control => control.value ? new Date(control.value).toISOString() : undefined;

// state: the current cluster state. done: receives the result of a command.
export function commands(state, done) {
  // Shows the dialog, and reports the result of `go`.
  async function confirmed(title, body, goText, go, danger) {
    let answer = "";
    if (await dialog(title, body, goText, async () => { answer = await go(); }, danger)) done(answer);
  }

  function choices(chosen) {
    const others = (state.cluster?.members ?? []).filter(m => !isLeader(m));
    const behind = m => typeof m.lag === "number" ? `${bytes(m.lag)} behind` : "lag unknown";
    const options = others.map(m => {
      const objections = state.verdict.failover.objections[m.name] ?? [];
      const option = new Option(`${m.name} – ${m.state}, ${behind(m)}${objections.length ? `; ${objections[0].message}` : ""}`, m.name);
      // An operator may overrule the other objections, or schedule the switchover for later.
      option.disabled = objections.some(objection => objection.code === "nofailover");
      option.selected = m.name === chosen;
      return option;
    });
    const select = make("select", {}, ...options);
    // When the cluster is paused or has no leader, the user must choose the candidate.
    if (!state.live.paused && state.live.leader) select.prepend(new Option("Best available candidate", "", !chosen, !chosen));
    return select;
  }

  return {
    async switchover(member) {
      const leader = state.live?.leader;
      const candidate = choices(member && !isLeader(member) ? member.name : null);
      if (!leader) {
        return confirmed("Failover", [
          paragraph("The cluster has no leader. The selected member is promoted even if it is missing committed transactions, which can cause data loss."),
          field("New leader", candidate)], "Fail over", () => command("/failover", "POST", { candidate: candidate.value }), true);
      }
      const at = input("datetime-local");
      return confirmed(`Switchover from ${leader}`, [
        paragraph("Writes are briefly unavailable during the switchover."),
        field("New leader", candidate),
        ...(state.live.paused ? [] : [field("Scheduled time", at, "Leave empty to start now")])],
      "Switch over", () => command("/switchover", "POST", { leader, candidate: candidate.value || undefined, scheduled_at: timestamp(at) }));
    },

    cancelSwitchover: () => confirmed("Cancel the switchover", [paragraph("The scheduled switchover is removed. The leader does not change.")],
      "Cancel the switchover", () => ask("/switchover", "DELETE")),

    pause() {
      const paused = state.live?.paused;
      return confirmed(paused ? "Resume" : "Pause", [paragraph(paused ? "Resuming enables automatic failover again."
        : "Automatic failover is disabled until you resume. A failed primary is not restarted or replaced.")], paused ? "Resume" : "Pause",
      async () => { await ask("/config", "PATCH", { pause: paused ? null : true }); return paused ? "Resumed." : "Paused."; });
    },

    restart(member) {
      const pending = input("checkbox"), at = input("datetime-local");
      const timeout = input("number", { min: 1, placeholder: "as configured" });
      return confirmed(`Restart ${member.name}`, [
        paragraph(isLeader(member) ? "This member is the leader. Writes are unavailable during the restart." : "Clients connected to this member are disconnected."),
        field("Only if a restart is pending", pending),
        field("Scheduled time", at, "Leave empty to start now"),
        field("Start timeout in seconds", timeout)],
      "Restart", async () => `${member.name}: ${await command(of(member, "restart"), "POST", {
        restart_pending: pending.checked || undefined, schedule: timestamp(at), timeout: timeout.value ? Number(timeout.value) : undefined })}`);
    },

    cancelRestart: member => confirmed(`Cancel the restart of ${member.name}`, [paragraph("The scheduled restart is removed. PostgreSQL keeps running.")],
      "Cancel the restart", async () => `${member.name}: ${await ask(of(member, "restart"), "DELETE")}`),

    reinitialize(member) {
      const name = input("text", { autocomplete: "off", spellcheck: "false" }), fromLeader = input("checkbox");
      return confirmed(`Reinitialize ${member.name}`, [
        paragraph("The data directory of this replica is removed and cloned again from another member."),
        field("Clone from the leader", fromLeader),
        field(`Type ${member.name} to confirm`, name)],
      "Reinitialize", async () => {
        if (name.value !== member.name) throw new Refused(`The name does not match: ${member.name}`);
        return `${member.name}: ${await command(of(member, "reinitialize"), "POST", { from_leader: fromLeader.checked })}`;
      }, true);
    },

    remove: member => confirmed(`Remove ${member}`, [paragraph("Its replication slots are dropped. If it returns, it may need a new clone.")], "Remove", () => {
      if (!state.live.leader) throw new Refused("Only the leader can remove a member, and there is none.");
      return command(of({ name: state.live.leader }, "remove-member"), "POST", { member });
    }, true),

    async config() {
      let before;
      try {
        before = await ask("/config");
      } catch (problem) {
        return done(`Could not read the configuration: ${problem.message}`);
      }
      const text = make("textarea", { spellcheck: "false" });
      text.value = JSON.stringify(before, null, 2);
      let patch = {}, found = [];
      const edited = await dialog("Dynamic configuration", [field("JSON", text)], "Show the change", async () => {
        patch = mergePatch(before, parsed(text.value));
        if (Object.keys(patch).length === 0) throw new Refused("Nothing was changed.");
        const checked = await ask("/config?dry_run=true", "PATCH", patch);
        found = await findings(state.cluster?.members ?? [], checked.config, checked.notes);
      });
      if (!edited) return null;
      return confirmed("Apply this change?", [changes(before, patch), ...found],
      "Apply", async () => { await ask("/config", "PATCH", patch); return "The configuration was changed."; });
    },
  };
}

function parsed(text) {
  let result;
  try { result = JSON.parse(text); } catch (problem) { throw new Refused(`Invalid JSON: ${problem.message}`); }
  if (!isObject(result)) throw new Refused("The configuration must be a JSON object: { … }");
  return result;
}

const isObject = value => value !== null && typeof value === "object" && !Array.isArray(value);

// Returns the merge patch that turns one document into the other.
function mergePatch(before, after) {
  const patch = {};
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    if (!(key in after)) patch[key] = null;
    else if (isObject(before[key]) && isObject(after[key])) {
      const inner = mergePatch(before[key], after[key]);
      if (Object.keys(inner).length) patch[key] = inner;
    } else if (JSON.stringify(before[key]) !== JSON.stringify(after[key])) patch[key] = after[key];
  }
  return patch;
}

// Returns a table of the changed settings with their current and new values.
function changes(before, patch, path = []) {
  const rows = [];
  const visit = (old, change, names) => {
    for (const [key, value] of Object.entries(change)) {
      if (isObject(value) && isObject(old?.[key])) visit(old[key], value, [...names, key]);
      else rows.push([[...names, key].join("."), old?.[key], value]);
    }
  };
  visit(before, patch, path);
  const cell = value => value === undefined || value === null ? make("td", { class: "quiet" }, "not set") : make("td", {}, JSON.stringify(value));
  return make("table", { class: "changes" },
    make("thead", {}, make("tr", {}, ...["Setting", "Current value", "New value"].map(name => make("th", { scope: "col" }, name)))),
    make("tbody", {}, ...rows.map(([name, old, value]) => make("tr", {}, make("th", { scope: "row" }, name), cell(old), cell(value)))));
}
