// The tables of actors and of child JVMs. A cluster that has none shows no table.

import { progress, taskLink } from "./dom.js";
import { bytes, count } from "./format.js";
import { limitedTable } from "./tables.js";

export function actors(list) {
  if (!list?.length) {
    return [];
  }
  return limitedTable([
    ["Actor", (each) => each.type, "text"],
    ["Worker", (each) => each.node],
    ["Objects", (each) => count(each.count), "number"],
    ["Calls queued or running", (each) => count(each.calls), "number"],
    ["Spawned by", (each) => each.programs.join(", "), "text"],
  ], list, "");
}

function heap({ usedHeapBytes: used, heapBytes: limit }) {
  return used > 0 ? [progress(used, limit), `${bytes(used)} of ${bytes(limit)}`] : `at most ${bytes(limit)}`;
}

export function children(reports) {
  const rows = (reports ?? []).flatMap((report) => report.children.map((child) => ({ ...child, node: report.node })));
  if (rows.length === 0) {
    return [];
  }
  return limitedTable([
    ["Child JVM of", (child) => child.node],
    ["Process", (child) => `${child.pid}`, "number"],
    ["Heap", heap],
    ["Tasks", (child) => (child.tasks.length > 0 ? child.tasks.flatMap((task) => [taskLink(task), " "]) : "idle"), "text"],
  ], rows, "");
}
