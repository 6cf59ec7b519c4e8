// DOM helpers. Strings are always inserted as text, never as markup.

export const $ = id => document.getElementById(id);

// Creates an element with properties (`class`, `data-…` and `aria-…` as attributes, `on…` as listeners) and children.
export function make(kind, properties = {}, ...content) {
  const node = document.createElement(kind);
  for (const [name, value] of Object.entries(properties)) {
    if (value === null || value === undefined || value === false) continue;
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...content.filter(part => part || part === 0));
  return node;
}

// Updates a live region only if its text changed. Otherwise a screen reader would repeat it.
export function say(id, text) {
  if ($(id).textContent !== text) $(id).textContent = text;
}

// Replaces a node's children, preserving the keyboard focus and open details elements.
export function show(id, nodes) {
  const keyOf = node => node?.closest?.("[data-key]")?.dataset.key;
  const focused = $(id).contains(document.activeElement) ? keyOf(document.activeElement) : null;
  const open = new Set([...$(id).querySelectorAll("details[open]")].map(keyOf));
  $(id).replaceChildren(...nodes);
  for (const details of $(id).querySelectorAll("details")) details.open = open.has(keyOf(details));
  if (focused) $(id).querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
}
