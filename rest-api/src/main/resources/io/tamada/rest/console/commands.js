// The console's commands. Each dialog shows the member's plan: what the action costs, and what it replaces.

import { ask, command } from "./api.js";
import { editConfig } from "./config-editor.js";
import { Dialog, field, input, paragraph } from "./dialogs.js";
import { bytes, SEVERITY_COLORS, when } from "./format.js";
import { make } from "./page.js";

const of = (name, action) => `/members/${encodeURIComponent(name)}/${action}`;
const timestamp = control => control.value ? new Date(control.value).toISOString() : undefined;

const tagValue = text => text === "" ? null : /^(true|false|0|-?[1-9]\d{0,8})$/.test(text) ? JSON.parse(text) : text;

const effect = ({ severity, message, scheduled_at: at }) =>
  make("p", { class: SEVERITY_COLORS[severity] }, message, at && make("small", {}, `Scheduled for ${when(at)}`));

const hasNewEffect = (plan, confirmed) =>
  plan.effects.some(one => !confirmed.effects.some(other => JSON.stringify(other) === JSON.stringify(one)));

// state: the current cluster state. done: is called when a command has ended.
export function commands(state, done) {
  // form: takes the plan, and returns the dialog's `fields`, its `goText` and the function that will `send` the command. It may
  // add a `title`, a `check` of the fields, `danger`, and the condition under which the result `holds`.
  function planned(title, query, form, dialog = new Dialog(title, done)) {
    const readPlan = () => ask(`/plan?${new URLSearchParams(query)}`);

    function present(plan, asked = form(plan)) {
      const heading = asked.title ?? title;
      const go = async () => {
        asked.check?.();
        // A dialog can stay open for long.
        const now = await readPlan();
        if (!dialog.isOpen) return;
        if (now.leader !== plan.leader || hasNewEffect(now, plan)) {
          present(now, now.leader === plan.leader ? asked : form(now));
          throw new Error("The cluster has changed meanwhile, so nothing was done yet. Read the dialog again.");
        }
        await dialog.run(heading, asked.send, asked.holds);
      };
      dialog.show({
        title: heading, body: [...plan.effects.map(effect), ...(plan.possible ? asked.fields ?? [] : [])],
        goText: asked.goText, go: plan.possible ? go : null,
        danger: asked.danger || plan.effects.some(one => one.severity === "critical"),
      });
    }

    return dialog.wait(async () => present(await readPlan()));
  }

  function choices(plan, chosen) {
    const options = plan.candidates.map(({ name, allowed }) => {
      const member = state.cluster?.members.find(m => m.name === name);
      const behind = typeof member?.lag === "number" ? `${bytes(member.lag)} behind` : "lag unknown";
      const objection = state.verdict?.failover.objections[name]?.[0];
      const option = new Option(`${name} – ${member?.state ?? "unknown"}, ${behind}${objection ? `; ${objection.message}` : ""}`, name, false, name === chosen);
      option.disabled = !allowed;
      return option;
    });
    const any = !options.some(option => option.selected);
    return make("select", {}, !plan.needs_candidate && new Option("Best available candidate", "", any, any), ...options);
  }

  const schedule = (plan, at) => plan.can_schedule ? [field("Scheduled time", at, "Leave empty to start now")] : [];

  const failover = member => planned("Failover", { action: "failover" }, plan => {
    const candidate = choices(plan, member?.name);
    return { fields: [field("New leader", candidate)], goText: "Fail over", send: () => command("/failover", "POST", { candidate: candidate.value }) };
  });

  const switchover = member => planned("Switchover", { action: "switchover" }, plan => {
    const candidate = choices(plan, member?.name), at = input("datetime-local");
    return {
      title: plan.leader && `Switchover from ${plan.leader}`, goText: "Switch over",
      fields: [field("New leader", candidate), ...schedule(plan, at)],
      send: () => command("/switchover", "POST", { leader: plan.leader, candidate: candidate.value || undefined, scheduled_at: timestamp(at) }),
    };
  });

  const setPause = (paused, title, answer) => planned(title, { action: title.toLowerCase() }, () => ({
    goText: title, holds: later => later.live.paused === paused,
    async send() {
      await ask("/config", "PATCH", { pause: paused || null });
      return answer;
    },
  }));

  return {
    switchover: member => state.live.leader ? switchover(member) : failover(member),

    cancelSwitchover: () => planned("Cancel the switchover", { action: "cancel_switchover" }, () =>
      ({ goText: "Cancel the switchover", send: () => ask("/switchover", "DELETE") })),

    pause: () => state.live.paused ? setPause(false, "Resume", "Resumed.") : setPause(true, "Pause", "Paused."),

    restart: ({ name }) => planned(`Restart ${name}`, { action: "restart", member: name }, plan => {
      const pending = input("checkbox"), at = input("datetime-local");
      const timeout = input("number", { min: 1, placeholder: "as configured" });
      return {
        fields: [field("Only if a restart is pending", pending), ...schedule(plan, at), field("Start timeout in seconds", timeout)],
        goText: "Restart",
        send: () => command(of(name, "restart"), "POST", {
          restart_pending: pending.checked || undefined, schedule: timestamp(at), timeout: timeout.value ? Number(timeout.value) : undefined }),
      };
    }),

    cancelRestart: ({ name }) => planned(`Cancel the restart of ${name}`, { action: "cancel_restart", member: name }, () =>
      ({ goText: "Cancel the restart", send: () => ask(of(name, "restart"), "DELETE") })),

    reinitialize: ({ name }) => planned(`Reinitialize ${name}`, { action: "reinitialize", member: name }, () => {
      const typed = input("text", { autocomplete: "off", spellcheck: "false" }), fromLeader = input("checkbox");
      return {
        fields: [field("Clone from the leader", fromLeader), field(`Type ${name} to confirm`, typed)],
        goText: "Reinitialize", danger: true,
        check() { if (typed.value !== name) throw new Error(`The name does not match: ${name}`); },
        send: () => command(of(name, "reinitialize"), "POST", { from_leader: fromLeader.checked }),
      };
    }),

    drain: ({ name }) => planned(`Drain ${name}`, { action: "drain", member: name }, () =>
      ({ goText: "Drain", send: () => command(of(name, "drain"), "POST", {}) })),

    undrain: ({ name }) => planned(`Undrain ${name}`, { action: "undrain", member: name }, () =>
      ({ goText: "Undrain", send: () => command(of(name, "undrain"), "POST", {}) })),

    // The plan depends on the tag, so the dialog asks for that first.
    tag({ name }) {
      const dialog = new Dialog(`Tag ${name}`, done), tag = input("text", { spellcheck: "false" }), value = input("text", { spellcheck: "false" });
      const go = async () => {
        const tags = { [tag.value]: tagValue(value.value) };
        await planned(`Tag ${name}`, { action: "tag", member: name, tags: JSON.stringify(tags) }, plan =>
          ({ fields: plan.steps.map(paragraph), goText: "Change the tag", send: () => command(of(name, "tags"), "PATCH", tags) }), dialog);
      };
      dialog.show({ title: `Tag ${name}`, body: [field("Tag", tag, "For example noloadbalance"), field("Value", value, "Leave empty to remove the tag")], goText: "Review", go });
    },

    remove: member => planned(`Remove ${member}`, { action: "remove_member", member }, plan =>
      ({ goText: "Remove", danger: true, send: () => command(of(plan.leader, "remove-member"), "POST", { member }) })),

    config: () => editConfig(done),
  };
}
