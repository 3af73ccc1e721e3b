package io.cusinart.cli.demo;

import io.cusinart.cli.terminal.PlainWriter;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Prints the progress of the demo: events as lines, and completed tasks as a bar for each node on a
 * terminal, or otherwise as a line at intervals. Thread-safe.
 */
final class DemoView implements AutoCloseable {

  private static final int BAR_WIDTH = 40;
  private static final long REDRAW_INTERVAL_NANOS = 50_000_000;
  private static final int PROGRESS_LINES = 10;

  private final @Nullable PrintWriter out;
  private final boolean terminal;
  private final Map<String, Integer> done = new TreeMap<>();
  private int total;
  private int completed;
  private int drawnLines;
  private long drawnNanos;

  private DemoView(@Nullable PrintWriter out, boolean terminal) {
    this.out = out;
    this.terminal = terminal;
  }

  static DemoView on(PrintWriter out, boolean terminal) {
    return new DemoView(out, terminal);
  }

  static DemoView silent() {
    return new DemoView(null, false);
  }

  synchronized void event(String line) {
    if (out != null) {
      erase(out);
      out.println(line);
      draw(out);
    }
  }

  synchronized void expectTasks(int tasks) {
    total = tasks;
  }

  synchronized void completed(String node) {
    completed++;
    done.merge(node, 1, Integer::sum);
    if (out == null) {
      return;
    }
    if (!terminal) {
      if (completed % Math.max(1, total / PROGRESS_LINES) == 0) {
        out.printf(Locale.ROOT, "%4d of %d done: %s%n", completed, total, done);
      }
    } else if (completed == total || System.nanoTime() - drawnNanos > REDRAW_INTERVAL_NANOS) {
      erase(out);
      draw(out);
    }
  }

  private void draw(PrintWriter to) {
    if (!terminal || total == 0) {
      return;
    }
    done.forEach((node, count) -> to.println(bar(node, count)));
    drawnLines = done.size();
    drawnNanos = System.nanoTime();
    to.flush();
  }

  /**
   * Moves the cursor above the bars and clears the rest of the screen, by ANSI escape sequences.
   */
  private void erase(PrintWriter from) {
    if (drawnLines > 0) {
      PlainWriter.verbatim(from).printf(Locale.ROOT, "\u001B[%dA\u001B[J", drawnLines);
      drawnLines = 0;
    }
  }

  private String bar(String node, int count) {
    int filled = Math.min(BAR_WIDTH, count * BAR_WIDTH / total);
    return String.format(
        Locale.ROOT,
        "%-8s [%s%s] %d",
        node,
        "#".repeat(filled),
        " ".repeat(BAR_WIDTH - filled),
        count);
  }

  /** Flushes the output and leaves the last bars on the screen. */
  @Override
  public synchronized void close() {
    if (out != null) {
      out.flush();
    }
  }
}
