package io.cusinart.core.submission.jobs;

import java.io.Console;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** Prints the progress of a job: in place on a terminal, otherwise line by line. Thread-safe. */
final class ProgressBar {
  private static final int CELLS = 20;
  private static final int COLUMNS = 79;
  private static final int MIN_NAME_COLUMNS = 8;
  private static final long LINE_INTERVAL_MILLIS = 10_000;

  private final PrintStream out;
  private final boolean terminal;
  private long printedMillis;
  private boolean ended;

  ProgressBar(PrintStream out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null without a terminal.
  static ProgressBar onStandardError() {
    Console console = System.console();
    return new ProgressBar(System.err, console != null && console.isTerminal());
  }

  /**
   * Shows running jobs. On a terminal, where they would overwrite each other, only the oldest is
   * shown; the later stages of a dataset wait for it anyway.
   */
  static void showAll(Map<ProgressBar, JobStatus> jobs) {
    jobs.entrySet().stream()
        .filter(each -> each.getKey().terminal)
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparingLong(JobStatus::elapsedMillis)
                    .thenComparingLong(job -> job.inputs().done())))
        .ifPresent(oldest -> oldest.getKey().show(oldest.getValue()));
    jobs.forEach((bar, job) -> {
      if (!bar.terminal) {
        bar.show(job);
      }
    });
  }

  synchronized void show(JobStatus job) {
    if (ended) {
      return;
    }
    ended = !job.runs();
    String figures = figuresOf(job);
    if (terminal) {
      // A line that wraps could not be overwritten.
      String line =
          fit(
                  job.name(),
                  Math.min(
                      job.name().length(), Math.max(MIN_NAME_COLUMNS, COLUMNS - figures.length())))
              + figures;
      out.print("\r" + fit(line, COLUMNS) + (ended ? System.lineSeparator() : ""));
      out.flush();
    } else if (ended || job.elapsedMillis() - printedMillis >= LINE_INTERVAL_MILLIS) {
      printedMillis = job.elapsedMillis();
      out.println(job.name() + figures);
    }
  }

  private static String fit(String text, int columns) {
    return (text + " ".repeat(columns)).substring(0, columns);
  }

  private static String figuresOf(JobStatus job) {
    JobStatus.Inputs inputs = job.inputs();
    long outcomes = inputs.done() + inputs.failed();
    var text = new StringBuilder(" ");
    if (inputs.total() > 0) {
      int full = Math.clamp(CELLS * outcomes / inputs.total(), 0, CELLS);
      text.append('[').repeat('#', full).repeat('-', CELLS - full).append("] ");
    }
    text.append(outcomes).append(inputs.total() < 0 ? "" : "/" + inputs.total());
    if (inputs.failed() > 0) {
      text.append(", ").append(inputs.failed()).append(" failed");
    }
    text.append(String.format(Locale.ROOT, ", %.1f/s", job.perSecond()));
    if (!job.runs()) {
      text.append(", ")
          .append(job.state())
          .append(" after ")
          .append(JobStatus.formatMillis(job.elapsedMillis()));
    } else if (job.remainingMillis() >= 0) {
      text.append(", ").append(JobStatus.formatMillis(job.remainingMillis())).append(" left");
    }
    return text.toString();
  }
}
