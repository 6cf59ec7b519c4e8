// The editor of the dynamic configuration. The member merges and judges each edit.

import { ask, exactJson, Refused } from "./api.js";
import { Dialog, field, input, paragraph } from "./dialogs.js";
import { make } from "./page.js";

// done: is called when a change has ended.
export function editConfig(done) {
  const dialog = new Dialog("Dynamic configuration", done);
  const text = make("textarea", { spellcheck: "false" });
  let before;

  function edit() {
    dialog.show({ title: "Dynamic configuration", body: [field("JSON", text)], goText: "Show the change", go: review });
  }

  function load(original, edited) {
    before = original;
    text.value = JSON.stringify(edited, null, 2);
    dialog.hasEdits = () => text.value !== JSON.stringify(original, null, 2);
    edit();
  }

  async function review() {
    const after = parsed(text.value);
    const found = await ask("/config-edit?dry_run=true", "POST", { before, text: text.value });
    if (found.conflicts.length) {
      load(found.current, found.config);
      throw new Error(`Somebody else has changed these settings meanwhile:\n${found.conflicts.map(name => conflict(name, found.current, after)).join("\n")}\n`
        + "The editor now has their values, and keeps your other changes.");
    }
    const rows = changes(found.current, found.config);
    if (!rows.length) throw new Error("Nothing was changed.");
    if (!found.acceptable) {
      edit();
      throw new Error(`This change is refused:\n${found.findings.filter(finding => finding.refuses).map(sentence).join("\n")}`);
    }
    const boxes = [];
    const remarks = found.findings.map(finding => {
      if (!finding.needs_confirmation) return make("p", { class: "warn" }, sentence(finding));
      boxes.push(input("checkbox"));
      return field(sentence(finding), boxes.at(-1));
    });
    const go = () => {
      if (boxes.some(box => !box.checked)) throw new Error("Confirm each of the warnings first.");
      return apply(after, found);
    };
    dialog.show({
      title: "Apply this change?",
      body: [table(rows), ...(remarks.length ? remarks : [paragraph("Every member accepts it, and none needs a restart.")])],
      goText: "Apply", go, danger: boxes.length > 0, back: edit,
    });
  }

  async function apply(after, { revision, basis }) {
    try {
      await dialog.run("Change of the configuration", async () => {
        await ask("/config-edit", "POST", { before, after, revision, basis });
        return "The configuration was changed.";
      });
    } catch (problem) {
      if (!(problem instanceof Refused && problem.code === "conflict")) throw problem;
      await review();
      throw new Error("The cluster or its configuration has changed meanwhile. Your change was checked again, and is not applied yet.");
    }
  }

  dialog.load(async () => {
    const stored = await ask("/config");
    load(stored, stored);
  });
}

const sentence = ({ members, message }) => members.length ? `${members.join(", ")}: ${message}` : message;

const isObject = value => value !== null && typeof value === "object" && !Array.isArray(value) && !JSON.isRawJSON?.(value);

function parsed(text) {
  let result;
  try { result = exactJson(text); } catch (problem) { throw new Error(`Invalid JSON: ${problem.message}`); }
  if (!isObject(result)) throw new Error("The configuration must be a JSON object: { … }");
  return result;
}

// Returns every setting that differs, as its name and both values.
function changes(before, after, prefix = "") {
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap(key => {
    const old = before[key], value = after[key];
    if (JSON.stringify(old) === JSON.stringify(value)) return [];
    return isObject(old) && isObject(value) ? changes(old, value, `${prefix}${key}.`) : [[prefix + key, old, value]];
  });
}

const written = value => value === undefined ? "not set" : JSON.stringify(value);

function conflict(name, current, own) {
  return changes(current, own).filter(([setting]) => setting === name || setting.startsWith(`${name}.`))
    .map(([setting, theirs, ours]) => `${setting} is now ${written(theirs)}; you entered ${written(ours)}.`).join("\n") || name;
}

function table(rows) {
  const name = setting => make("th", { scope: "row" }, ...setting.split(/(?<=[._])/).flatMap(part => [part, make("wbr")]));
  const cell = value => make("td", { class: value === undefined && "quiet" }, written(value));
  return make("table", { class: "changes" },
    make("thead", {}, make("tr", {}, ...["Setting", "Current value", "New value"].map(title => make("th", { scope: "col" }, title)))),
    make("tbody", {}, ...rows.map(([setting, old, value]) => make("tr", {}, name(setting), cell(old), cell(value)))));
}
