package io.cusinart.cli.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.events.Event;
import io.cusinart.core.events.EventLog;
import io.cusinart.core.events.EventPage;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Events;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Shows the events that one node has recorded: membership, health issues, settings.
 *
 * <p>Each node has its own log. If the node being followed becomes unavailable, the command
 * continues with another node, or with a restarted one, and skips events older than the last one
 * shown.
 */
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    description = "Shows the events that a node recorded: membership, health issues, settings.")
public final class EventsCommand implements Callable<Integer> {

  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(names = "--follow", description = "Keeps printing new events until Ctrl-C.")
  private boolean follow;

  @Option(names = "--json", description = "Prints one JSON object per line.")
  private boolean json;

  @Spec private CommandSpec spec;

  private String logId = "";
  private long lastSequence;
  private long unreportedLost;
  private long lastReplyNanos = System.nanoTime();
  private String lastError = "";
  private long lastMillis = Long.MIN_VALUE;
  private long shownUntilMillis = Long.MIN_VALUE;

  @Override
  public Integer call() throws JsonProcessingException {
    if (!follow) {
      try (OperatorClient client = endpoint.openClient()) {
        readAll(client);
      }
      return 0;
    }
    while (true) {
      try (OperatorClient client = endpoint.openClient()) {
        while (true) {
          boolean _ = showNextPage(client, EVENT_TIMEOUT);
          recordReply();
        }
      } catch (RuntimeFailure.Unavailable gone) {
        awaitRetry(gone);
      }
    }
  }

  private void recordReply() {
    lastReplyNanos = System.nanoTime();
    lastError = "";
  }

  /** Waits before the next attempt, or throws if there has been no reply for too long. */
  private void awaitRetry(RuntimeFailure.Unavailable gone) {
    if (System.nanoTime() - lastReplyNanos > RETRY_TIMEOUT.toNanos()
        || Thread.currentThread().isInterrupted()) {
      throw gone;
    }
    String message = String.valueOf(gone.getMessage());
    if (!message.equals(lastError)) {
      printNotice(
          String.format(Locale.ROOT, "%s; retrying for %d s", message, RETRY_TIMEOUT.toSeconds()));
    }
    lastError = message;
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
  }

  private void readAll(OperatorClient client) throws JsonProcessingException {
    while (showNextPage(client, Duration.ZERO)) {
      // The loop condition itself prints the page.
    }
  }

  /** Prints the next page of events. Returns whether there may be more. */
  private boolean showNextPage(OperatorClient client, Duration wait)
      throws JsonProcessingException {
    // Each page may have gaps. They are reported together, as soon as the last page was read.
    Events events = client.events(lastSequence, unreportedLost > 0 ? Duration.ZERO : wait);
    EventPage page = events.page();
    if (!page.log().equals(logId) && !logId.isEmpty()) {
      printNotice("now showing the events recorded by %s".formatted(events.node()));
      logId = page.log();
      lastSequence = 0;
      shownUntilMillis = lastMillis;
      // This page comes from another log, in which the requested sequence number has no meaning, so
      // request the first page.
      return true;
    }
    logId = page.log();
    unreportedLost += page.lost();
    if (unreportedLost > 0 && page.events().isEmpty()) {
      printNotice(
          String.format(
              Locale.ROOT,
              "%d events are no longer available: %s keeps %,d, and drops routine ones first",
              unreportedLost,
              events.node(),
              EventLog.MAX_EVENTS));
      unreportedLost = 0;
    }
    for (Event each : page.events()) {
      lastSequence = each.sequence();
      show(events.node(), each);
    }
    return !page.events().isEmpty();
  }

  private void show(String node, Event event) throws JsonProcessingException {
    if (event.wallMillis() <= shownUntilMillis) {
      return;
    }
    lastMillis = event.wallMillis();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(StatusJson.of(node, event));
    } else {
      out.printf(
          "%s %-10s %s%n",
          TIME.format(Instant.ofEpochMilli(event.wallMillis())), event.kind(), event.text());
    }
    out.flush();
  }

  private void printNotice(String notice) {
    spec.commandLine().getErr().printf("cusinart events: %s%n", notice);
  }
}
