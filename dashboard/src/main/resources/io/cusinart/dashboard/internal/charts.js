// The line charts, and the options that they share with the timeline.

import { color } from "./dom.js";
import { clock, decimal, percent } from "./format.js";

const HEIGHT = 130;
const MAX_LEGEND_ENTRIES = 12;
const PALETTE = ["#3b7ddd", "#e8890c", "#2ba36b", "#c857b0", "#22a5b8", "#a08b1a", "#8f5fd4", "#d9594c"];
const TIME_STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1e3, 2e3, 5e3, 1e4, 15e3, 3e4, 6e4, 12e4];

function axis(options) {
  const line = { stroke: () => color("line"), width: 1 };
  return { stroke: () => color("muted"), font: "11px system-ui, Inter, sans-serif", grid: line, ticks: { show: false }, ...options };
}

/** Returns an axis for milliseconds since the epoch. */
export const timeAxis = () =>
  axis({
    size: 24,
    space: 100,
    incrs: TIME_STEPS,
    values: (_plot, times, _axis, _space, step) =>
      times.map((time) => clock(time) + (step < 1_000 ? (time % 1_000 / 1_000).toFixed(3).slice(1) : "")),
  });

/** A chart with one line per worker. */
class WorkerChart {
  #parent;
  #field;
  #format;
  #range;
  #plot = null;
  #names = "";

  constructor(parent, field, format, range) {
    this.#parent = parent;
    this.#field = field;
    this.#format = format;
    this.#range = range;
  }

  draw(workers, samples, from, to) {
    if (!this.#plot || this.#names !== JSON.stringify(workers)) {
      this.#plot?.destroy();
      this.#plot = this.#create(workers);
      this.#names = JSON.stringify(workers);
    }
    const shown = withGaps(samples.filter((each) => each.time >= from - 2_000 && each.time <= to + 2_000));
    const valueOf = (sample, name) => (Object.hasOwn(sample[this.#field], name) ? sample[this.#field][name] : null);
    const lines = workers.map((name) => shown.map((sample) => valueOf(sample, name)));
    const width = this.#parent.clientWidth;
    this.#plot.batch(() => {
      if (width !== this.#plot.width) {
        this.#plot.setSize({ width, height: HEIGHT });
      }
      this.#plot.setData([shown.map((each) => each.time), ...lines], false);
      this.#plot.setScale("x", { min: from, max: to });
    });
  }

  #create(workers) {
    const lines = workers.map((label, index) => ({
      label,
      stroke: PALETTE[index % PALETTE.length],
      width: 1.5,
      points: { show: false },
      value: (_plot, value) => (value === null ? "" : this.#format(value)),
    }));
    const options = {
      width: this.#parent.clientWidth,
      height: HEIGHT,
      cursor: { y: false, drag: { x: false } },
      legend: { show: workers.length <= MAX_LEGEND_ENTRIES },
      scales: { x: { time: false, auto: false, range: (_plot, min, max) => [min, max] }, y: { range: this.#range } },
      axes: [timeAxis(), axis({ size: 60, values: (_plot, values) => values.map(this.#format) })],
      series: [{ label: "time", value: (_plot, time) => (time === null ? "" : clock(time)) }, ...lines],
    };
    return new uPlot(options, [[], ...workers.map(() => [])], this.#parent);
  }
}

/** Interrupts the lines where samples are missing. */
const withGaps = (samples) =>
  samples.flatMap((sample, index) =>
    index > 0 && sample.time - samples[index - 1].time > 3_000
      ? [{ time: sample.time - 1, perSecond: {}, cpu: {} }, sample]
      : [sample]);

export const rateChart = (parent) =>
  new WorkerChart(parent, "perSecond", decimal, (_plot, _min, max) => [0, Math.max(1, max * 1.1)]);

export const cpuChart = (parent) => new WorkerChart(parent, "cpu", percent, [0, 1]);
