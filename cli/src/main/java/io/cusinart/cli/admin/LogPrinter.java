package io.cusinart.cli.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.logging.NodeLogService.Query;
import io.cusinart.cli.logging.RotatedLog.Page;
import io.cusinart.cli.terminal.Terminals;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints the pages of a node's log. Not thread-safe; methods block. */
final class LogPrinter {

  /** Another process writes the file, so nothing announces a new line. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** The time for which a followed node may be away, which covers a reboot. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Function<Query, Page> log;
  private final PrintWriter out;
  private final Consumer<String> notices;
  private final CharsetDecoder decoder =
      Terminals.readable(System.out.charset())
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPLACE)
          .onUnmappableCharacter(CodingErrorAction.REPLACE);

  /** The first bytes of a character within which the last page has ended. */
  private ByteBuffer undecoded = ByteBuffer.allocate(0);

  LogPrinter(Function<Query, Page> log, PrintWriter out, Consumer<String> notices) {
    this.log = log;
    this.out = out;
    this.notices = notices;
  }

  /**
   * Prints a page and the rest of the log.
   *
   * @param follow true to continue with new lines until the output is closed
   */
  void printFrom(Page first, boolean follow) {
    Page page = first;
    while (print(page) && (page.more() || follow)) {
      if (!page.more()) {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
      var next = new Query(0, page.next());
      page = follow ? readPatiently(next) : log.apply(next);
    }
  }

  private boolean print(Page page) {
    if (page.gap()) {
      notices.accept("the log was rotated or truncated, and lines may be missing here");
    }
    int length = undecoded.remaining() + page.bytes().remaining();
    undecoded = ByteBuffer.allocate(length).put(undecoded).put(page.bytes()).flip();
    var text = CharBuffer.allocate(length);
    var _ = decoder.decode(undecoded, text, false);
    out.print(text.flip());
    return !out.checkError();
  }

  private Page readPatiently(Query query) {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    for (boolean first = true; ; first = false) {
      try {
        return log.apply(query);
      } catch (RuntimeFailure.Unavailable lost) {
        if (System.nanoTime() - deadlineNanos >= 0) {
          throw lost;
        }
        if (first) {
          notices.accept(
              "%s; trying again for up to %s s".formatted(lost.getMessage(), PATIENCE.toSeconds()));
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }
}
