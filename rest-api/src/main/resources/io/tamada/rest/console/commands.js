// The console's commands. Each dialog shows the member's plan: what the action costs, and what it replaces.

import { ask, command, Refused } from "./api.js";
import { editConfig } from "./config-editor.js";
import { Dialog, field, input, paragraph } from "./dialogs.js";
import { SEVERITY_COLORS, when } from "./format.js";
import { make } from "./page.js";
import { followClone } from "./results.js";

const of = (name, action) => `/members/${encodeURIComponent(name)}/${action}`;
const timestamp = control => control.value ? new Date(control.value).toISOString() : undefined;

const tagValue = text => text === "" ? null : /^(true|false|0|-?[1-9]\d{0,8})$/.test(text) ? JSON.parse(text) : text;

const effect = ({ severity, message, scheduled_at: at }) =>
  make("p", { class: SEVERITY_COLORS[severity] }, message, at && make("small", {}, `Scheduled for ${when(at)}`));

const timeInput = () => input("datetime-local", { max: "9999-12-31T23:59" });

// state: the current cluster state. done: is called when a command has ended.
export function commands(state, done) {
  // form: takes the plan, and returns the dialog's `fields`, its `goText`, and the function that will `send` the command with the
  // query of the confirmed plan. It may add a `title`, the user's `choice` for the plan, an `update` of the fields for another plan,
  // a `check` of the fields, `danger`, and the condition under which the result `holds`.
  function planned(title, query, form, dialog = new Dialog(title, done)) {
    const effects = make("div", { "aria-live": "polite" }), fields = make("div", { onchange: chooseAgain });
    let plan, asked, boxes, latest;

    const chosen = () => new URLSearchParams(Object.entries({ ...query, ...asked?.choice?.() }).filter(([, value]) => value));
    const readPlan = (choice = chosen()) => ask(`/plan?${choice}`);

    function present(next) {
      const isNew = next.leader !== plan?.leader;
      if (isNew) asked = form(next);
      plan = next;
      asked.update?.(plan);
      boxes = [];
      effects.replaceChildren(...plan.effects.flatMap(one => {
        if (!one.needs_confirmation) return [effect(one)];
        boxes.push(input("checkbox"));
        return [effect(one), field("I accept this loss", boxes.at(-1))];
      }));
      const buttons = { goText: asked.goText, go: plan.possible ? go : null, danger: asked.danger || plan.effects.some(one => one.severity === "critical") };
      // Another choice may be possible.
      fields.hidden = !plan.possible && !asked.choice;
      if (!isNew) return dialog.offer(buttons);
      fields.replaceChildren(...asked.fields ?? []);
      dialog.show({ title: asked.title ?? title, body: [effects, fields], ...buttons });
    }

    // If this fails, `go` finds that the plan is not the one for the choice.
    async function chooseAgain() {
      if (!asked.choice) return;
      effects.setAttribute("aria-busy", true);
      const mine = latest = readPlan().catch(() => null), next = await mine;
      if (mine !== latest) return;
      if (next) present(next);
      effects.removeAttribute("aria-busy");
    }

    async function go() {
      asked.check?.();
      if (boxes.some(box => !box.checked)) throw new Error("Confirm the loss first, or choose another member.");
      const confirmed = plan, choice = chosen();
      // A dialog can stay open for long. The member checks the basis again after the password prompt.
      const now = await readPlan(choice);
      if (!dialog.isOpen) return;
      if (now.leader === confirmed.leader && now.basis === confirmed.basis && `${choice}` === `${chosen()}`) {
        try {
          return await dialog.run(asked.title ?? title, () => asked.send(`?${choice}&basis=${encodeURIComponent(confirmed.basis)}`), asked.holds);
        } catch (problem) {
          if (!(problem instanceof Refused && problem.code === "conflict")) throw problem;
        }
      }
      present(await readPlan());
      throw new Error("The cluster has changed meanwhile, so nothing was done yet. Read the dialog again.");
    }

    return dialog.load(async () => present(await readPlan()));
  }

  // Returns the field for the new leader, which begins with the plan's candidate.
  function candidates(first) {
    const select = make("select"), summary = make("small");
    const update = plan => {
      const chosen = select.options.length ? select.value : first.candidate ?? "";
      const options = plan.candidates.map(({ name, allowed }) => Object.assign(new Option(name, name), { disabled: !allowed }));
      select.replaceChildren(...(plan.needs_candidate ? [] : [new Option("Best available candidate", "")]), ...options);
      select.value = chosen;
      summary.replaceChildren(...plan.candidates.map(one => make("div", {}, `${one.name} ${one.summary}.`)));
    };
    return { select, update, fields: [field("New leader", select), summary] };
  }

  const schedule = (plan, at) => plan.can_schedule ? [field("Scheduled time", at, "Leave empty to start now")] : [];

  const failover = candidate => planned("Failover", { action: "failover", candidate }, plan => {
    const { select, update, fields } = candidates(plan);
    return {
      fields, update, goText: "Fail over", choice: () => ({ candidate: select.value }),
      send: confirmed => command(`/failover${confirmed}`, "POST", { candidate: select.value }),
    };
  });

  const switchover = candidate => planned("Switchover", { action: "switchover", candidate }, plan => {
    const { select, update, fields } = candidates(plan), at = timeInput();
    return {
      title: plan.leader && `Switchover from ${plan.leader}`, goText: "Switch over", update,
      fields: [...fields, ...schedule(plan, at)], choice: () => ({ candidate: select.value, scheduled: Boolean(at.value) }),
      send: confirmed => command(`/switchover${confirmed}`, "POST", { leader: plan.leader, candidate: select.value || undefined, scheduled_at: timestamp(at) }),
    };
  });

  const setPause = (paused, title, answer) => planned(title, { action: title.toLowerCase() }, () => ({
    goText: title, holds: later => later.live.paused === paused,
    async send(confirmed) {
      await ask(`/config${confirmed}`, "PATCH", { pause: paused || null });
      return answer;
    },
  }));

  return {
    switchover: member => (state.live.leader ? switchover : failover)(member?.name === state.live.leader ? undefined : member?.name),

    cancelSwitchover: () => planned("Cancel the switchover", { action: "cancel_switchover" }, () =>
      ({ goText: "Cancel the switchover", send: confirmed => ask(`/switchover${confirmed}`, "DELETE") })),

    pause: () => state.live.paused ? setPause(false, "Resume", "Resumed.") : setPause(true, "Pause", "Paused."),

    restart: ({ name }) => planned(`Restart ${name}`, { action: "restart", member: name }, plan => {
      const pending = input("checkbox"), at = timeInput();
      const timeout = input("number", { min: 1, placeholder: "as configured" });
      return {
        fields: [field("Only if a restart is pending", pending), ...schedule(plan, at), field("Start timeout in seconds", timeout)],
        goText: "Restart", choice: plan.can_schedule ? () => ({ scheduled: Boolean(at.value) }) : null,
        send: confirmed => command(of(name, "restart") + confirmed, "POST", {
          restart_pending: pending.checked || undefined, schedule: timestamp(at), timeout: timeout.value ? Number(timeout.value) : undefined }),
      };
    }),

    cancelRestart: ({ name }) => planned(`Cancel the restart of ${name}`, { action: "cancel_restart", member: name }, () =>
      ({ goText: "Cancel the restart", send: confirmed => ask(of(name, "restart") + confirmed, "DELETE") })),

    reinitialize: ({ name }) => planned(`Reinitialize ${name}`, { action: "reinitialize", member: name }, () => {
      const typed = input("text", { autocomplete: "off", spellcheck: "false" }), fromLeader = input("checkbox");
      return {
        fields: [field("Clone from the leader", fromLeader), field(`Type ${name} to confirm`, typed)],
        goText: "Reinitialize", danger: true,
        check() { if (typed.value !== name) throw new Error(`The name does not match: ${name}`); },
        async send(confirmed) {
          const answer = await command(of(name, "reinitialize") + confirmed, "POST", { from_leader: fromLeader.checked });
          followClone(name);
          return answer;
        },
      };
    }),

    drain: ({ name }) => planned(`Drain ${name}`, { action: "drain", member: name }, () =>
      ({ goText: "Drain", send: confirmed => command(of(name, "drain") + confirmed, "POST", {}) })),

    undrain: ({ name }) => planned(`Undrain ${name}`, { action: "undrain", member: name }, () =>
      ({ goText: "Undrain", send: confirmed => command(of(name, "undrain") + confirmed, "POST", {}) })),

    // The plan depends on the tag, so the dialog asks for that first.
    tag({ name }) {
      const dialog = new Dialog(`Tag ${name}`, done), tag = input("text", { spellcheck: "false" }), value = input("text", { spellcheck: "false" });
      const go = async () => {
        const tags = { [tag.value]: tagValue(value.value) };
        await planned(`Tag ${name}`, { action: "tag", member: name, tags: JSON.stringify(tags) }, plan =>
          ({ fields: plan.steps.map(paragraph), goText: "Change the tag", send: confirmed => command(of(name, "tags") + confirmed, "PATCH", tags) }), dialog);
      };
      dialog.show({ title: `Tag ${name}`, body: [field("Tag", tag, "For example noloadbalance"), field("Value", value, "Leave empty to remove the tag")], goText: "Review", go });
    },

    remove: member => planned(`Remove ${member}`, { action: "remove_member", member }, plan =>
      ({ goText: "Remove", danger: true, send: confirmed => command(of(plan.leader, "remove-member") + confirmed, "POST", { member }) })),

    config: () => editConfig(done),
  };
}
