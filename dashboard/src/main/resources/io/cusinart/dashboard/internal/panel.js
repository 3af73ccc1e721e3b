// The panel for one task or job. The fragment of the page's URL is a task's id, or "job-" and a job's.

import { byId, element, fetchJson, note, update } from "./dom.js";
import { describeJob } from "./job.js";
import { describeTask } from "./task.js";

const REFRESH_MILLIS = 2_000;
const TIMEOUT_MILLIS = 20_000;

let shown = 0;

/** The content of the latest reply, which stays while later requests fail. */
let known = [];

function subjectOf(fragment) {
  const job = fragment.match(/^job-(.*)/)?.[1];
  return job === undefined
    ? { title: `Task ${fragment}`, path: `api/task?id=${encodeURIComponent(fragment)}`, describe: describeTask }
    : { title: `Job ${job}`, path: `api/job?id=${encodeURIComponent(job)}`, describe: (details) => describeJob(details, job) };
}

async function show() {
  const request = ++shown;
  const fragment = new URLSearchParams(`id=${location.hash.slice(1)}`).get("id");
  byId("panel").hidden = fragment === "";
  if (fragment === "") {
    return;
  }
  const { title, path, describe } = subjectOf(fragment);
  if (byId("panel-title").textContent !== title) {
    known = [];
    update(byId("panel-title"), title);
    update(byId("panel-body"), note("Asking the nodes."));
  }
  let content = null;
  let problem = null;
  try {
    content = describe(await fetchJson(path, TIMEOUT_MILLIS));
  } catch (error) {
    problem = element("p", { class: "bad" }, error.message);
  }
  if (request === shown) {
    known = content ?? known;
    update(byId("panel-body"), problem, known.map((each) => each?.cloneNode(true) ?? null));
    setTimeout(() => request === shown && show(), REFRESH_MILLIS);
  }
}

export function startPanel() {
  const close = () => {
    history.pushState(null, "", location.pathname);
    show();
  };
  addEventListener("hashchange", show);
  addEventListener("keydown", (event) => event.key === "Escape" && location.hash && close());
  byId("panel-close").addEventListener("click", close);
  byId("find").addEventListener("submit", (event) => {
    event.preventDefault();
    location.hash = byId("find-id").value.trim().replace(/^(?:job[ -])?([0-9a-f]{8})$/i, (_, job) => `job-${job.toLowerCase()}`);
  });
  show();
}
