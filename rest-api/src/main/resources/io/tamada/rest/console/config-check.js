// Asks every member to try a dynamic configuration, and shows what they find.

import { ask } from "./api.js";
import { make } from "./page.js";

// Resolves to one paragraph per finding. Members with the same finding share a paragraph.
export async function findings(members, config, notes) {
  const found = new Map();
  const add = (text, style, member) => {
    if (!found.has(text)) found.set(text, { style, members: new Set() });
    if (member) found.get(text).members.add(member);
  };
  notes.forEach(text => add(text, "warn"));
  const answers = await Promise.allSettled(members.map(m => ask(`/members/${encodeURIComponent(m.name)}/config-check`, "POST", config)));
  answers.forEach(({ value: check }, index) => {
    const name = members[index].name;
    if (!Array.isArray(check?.rejected)) return add("not checked: it is unreachable, or runs Patroni or an earlier release", "warn", name);
    check.problems.forEach(text => add(text, "bad"));
    check.rejected.forEach(text => add(text, "bad", name));
    check.notes.forEach(text => add(text, "warn"));
    check.warnings.forEach(text => add(text, "warn", name));
    const parameters = Object.keys(check.restart).join(", ");
    if (parameters) add(`restart needed for ${parameters}, in this order: ${check.restart_order.join(", ")}`, "warn", name);
  });
  if (found.size === 0) return [make("p", {}, "Every member accepts it, and none needs a restart.")];
  return [...found].map(([text, { style, members: names }]) => make("p", { class: style }, names.size ? `${[...names].join(", ")}: ${text}` : text));
}
