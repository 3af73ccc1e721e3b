// Builds and updates elements. Strings always become text nodes, so users' names are never markup.

export const byId = (id) => document.getElementById(id);

export function element(tag, attributes, ...children) {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    created.setAttribute(name, value);
  }
  created.append(...children.flat().filter((child) => child !== null && child !== ""));
  return created;
}

export const note = (text) => element("p", { class: "note" }, text);
export const warning = (text) => element("p", { class: "note warning" }, text);
export const heading = (text) => element("h3", {}, text);
export const badge = (text, level) => element("span", { class: `badge ${level}` }, text);
export const taskLink = (id) => element("a", { class: "id", href: `#${encodeURIComponent(id)}` }, id);
export const jobLink = (id, ...content) => element("a", { href: `#job-${encodeURIComponent(id)}` }, ...content);

export const progress = (value, max) =>
  element("progress", { value: max > 0 ? (value / max).toFixed(3) : 0 });

/** Keeps short names such as node-1 in one line, which a browser would break at their hyphens. */
export function keepNames(content) {
  const split = (text) => text.split(/(?<=^|\s)(?=\S{3,24}(?:\s|$))(\S+-\S+)/)
    .map((part, index) => (index % 2 === 1 ? element("span", { class: "name" }, part) : part));
  return [content].flat().flatMap((each) => (typeof each === "string" ? split(each) : each));
}

/** Creates a table. A column has a title, a function from a row to its cell, and a class. */
export function table(columns, rows) {
  const head = columns.map(([title, , type = ""]) => element("th", { class: type }, title));
  const body = rows.map((row) =>
    element("tr", {}, columns.map(([, cell, type = ""]) => element("td", { class: type }, keepNames(cell(row))))));
  return element("table", {}, element("thead", {}, element("tr", {}, head)), element("tbody", {}, body));
}

/** Sets the children, but keeps those that are unchanged, and thus the selection and the focus. */
export function update(parent, ...children) {
  patchChildren(parent, element("div", {}, ...children));
}

function patchChildren(present, wanted) {
  const children = [...wanted.childNodes];
  while (present.childNodes.length > children.length) {
    present.lastChild.remove();
  }
  children.forEach((child, index) => {
    const old = present.childNodes[index];
    if (!old) {
      present.append(child);
    } else if (old.isEqualNode(child)) {
      return;
    } else if (old.hasChildNodes() && old.cloneNode().isEqualNode(child.cloneNode())) {
      patchChildren(old, child);
    } else {
      old.replaceWith(child);
    }
  });
}

/** Returns a color of the style sheet's current scheme. */
export const color = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/** Returns the JSON of a route, or throws an error with one line for the user. */
export async function fetchJson(path, timeoutMillis) {
  const response = await fetch(path, { signal: AbortSignal.timeout(timeoutMillis) }).catch(() => {
    throw new Error("the dashboard's server does not reply");
  });
  if (!response.ok) {
    throw new Error((await response.text()).trim());
  }
  return response.json();
}
