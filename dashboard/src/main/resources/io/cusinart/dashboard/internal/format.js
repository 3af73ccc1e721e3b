// Formats numbers and times, in the same way for every locale.

const whole = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const twoDigits = (number) => String(number).padStart(2, "0");

export const count = (number) => whole.format(number);
export const decimal = (number) => (number >= 100 ? whole : short).format(number);
export const rate = (perSecond) => `${decimal(perSecond)}/s`;
export const percent = (fraction) => `${Math.floor(fraction * 100)} %`;

export function duration(millis) {
  if (millis < 0) {
    return "–";
  }
  if (millis < 1_000) {
    return `${decimal(millis)} ms`;
  }
  const seconds = Math.round(millis / 1_000);
  if (seconds < 60) {
    return `${(millis / 1_000).toFixed(1)} s`;
  }
  const minutes = Math.floor(seconds / 60);
  return minutes < 60 ? `${minutes} min ${seconds % 60} s` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

export function bytes(size) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const unit = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${decimal(size / 1_024 ** unit)} ${units[unit]}`;
}

/** Formats the time of day in the browser's time zone. */
export function clock(epochMillis) {
  const time = new Date(epochMillis);
  return [time.getHours(), time.getMinutes(), time.getSeconds()].map(twoDigits).join(":");
}

/** Describes what happened to an attempt on the timeline. */
export function outcome(bar) {
  const state = bar.state === "lost" ? "was running when the worker stopped replying" : bar.state;
  const failure = bar.failure ? ` with ${bar.failure.type.split(".").at(-1)}` : "";
  if (!bar.repeats) {
    return state + failure;
  }
  const origin = bar.repeats.node ? `, re-dispatched from ${bar.repeats.node}` : `, attempt ${bar.attempt}`;
  return state + failure + origin;
}

/** Names the input that a batch runs now, or that has taken longest. */
export function notableInput({ input, state }) {
  const name = input.input || input.task;
  if (state === "running" || state === "lost") {
    return `${state === "lost" ? "Last seen" : "Now"} at ${name}`;
  }
  return `Slowest: ${name}, ${duration(input.micros / 1_000)}`;
}
