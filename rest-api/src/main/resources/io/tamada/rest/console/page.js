// DOM helpers. Strings are always inserted as text, never as markup.

export const $ = id => document.getElementById(id);

// Creates an element with properties (`on…` as handlers, the others as attributes) and children.
export function make(kind, properties = {}, ...content) {
  const node = document.createElement(kind);
  for (const [name, value] of Object.entries(properties)) {
    if (value === null || value === undefined || value === false) continue;
    if (name.startsWith("on")) node[name] = value;
    else node.setAttribute(name, value === true ? "" : value);
  }
  node.append(...content.filter(part => part || part === 0));
  return node;
}

// Updates a live region only if its text changed. Otherwise a screen reader would repeat it.
export function say(id, text) {
  if ($(id).textContent !== text) $(id).textContent = text;
}

// Makes a node's children look like `nodes`, and changes only what differs. The focus, selected text and open details
// belong to the nodes, and stay with them. `data-key` tells the siblings of one kind apart.
export function show(id, nodes) {
  keepingFocus(() => patch($(id), nodes));
}

function patch(parent, wanted) {
  const unused = [...parent.childNodes];
  const nodes = wanted.map(node => {
    const index = unused.findIndex(old => old.nodeName === node.nodeName && old.dataset?.key === node.dataset?.key);
    return index < 0 ? node : updated(unused.splice(index, 1)[0], node);
  });
  unused.forEach(node => node.remove());
  nodes.forEach((node, index) => {
    if (parent.childNodes[index] !== node) parent.insertBefore(node, parent.childNodes[index] ?? null);
  });
}

function updated(old, node) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== node.data) old.data = node.data;
    return old;
  }
  for (const name of new Set([...old.getAttributeNames(), ...node.getAttributeNames()])) {
    if (name === "open") continue;
    if (!node.hasAttribute(name)) old.removeAttribute(name);
    else if (old.getAttribute(name) !== node.getAttribute(name)) old.setAttribute(name, node.getAttribute(name));
  }
  old.onclick = node.onclick;
  patch(old, [...node.childNodes]);
  return old;
}

// Makes a change that may move or remove the element that has the focus.
export function keepingFocus(change) {
  const focused = document.activeElement;
  change();
  if (document.activeElement !== focused) refocus(focused);
}

// Focuses an element; if it is gone, its replacement, or else the start of the page's content.
export function refocus(element) {
  const key = element.dataset.key;
  const target = element.isConnected ? element : key && document.querySelector(`[data-key="${CSS.escape(key)}"]`);
  (target || $("members-title")).focus({ preventScroll: true });
}
