package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.terminal.ExitStatus;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the records of a log. A group's offset is committed after its records are printed. */
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    description = "Prints the value of each record as a line of text, or the record with --json.")
final class LogConsumeCommand implements Callable<Integer> {

  private static final int PAGE_RECORDS = 10_000;
  private static final int WAIT_MILLIS = 5_000;

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "The first record. Default: the group's next one, or the oldest.")
  private @Nullable Long from;

  @Option(names = "--follow", description = "Waits for new records until Ctrl-C.")
  private boolean follow;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Continues where this group has stopped, and commits what is printed.")
  private @Nullable String group;

  @Mixin private LogTarget target = new LogTarget();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    try (var node = target) {
      JsonNode log = node.get(node.path(), Map.of());
      long end = log.path("next").asLong();
      long offset = start(log);
      boolean first = from != null; // An offset of the user's is checked even at the end.
      for (; first || follow || offset < end; first = false) {
        JsonNode page =
            read(offset, follow ? PAGE_RECORDS : Math.clamp(end - offset, 1, PAGE_RECORDS));
        if (!print(page.path("records"))) {
          return ExitStatus.FAILED; // The reader has closed its pipe.
        }
        long next = page.path("next").asLong();
        if (group != null && (first || next != offset)) {
          commit(group, next);
        }
        offset = next;
      }
    }
    return ExitStatus.DONE;
  }

  private long start(JsonNode log) {
    if (from != null || group == null) {
      return from != null ? from : log.path("first").asLong();
    }
    return target.get(target.path("groups", group), Map.of()).path("offset").asLong();
  }

  /** Reads a page. Continues at the oldest record if retention has passed this reader. */
  private JsonNode read(long offset, int max) {
    var parameters =
        Map.of("from", "" + offset, "max", "" + max, "wait", "" + (follow ? WAIT_MILLIS : 0));
    try {
      return target.retry(follow, () -> target.get(target.path("records"), parameters));
    } catch (RuntimeFailure.Invalid refused) {
      long oldest = target.get(target.path(), Map.of()).path("first").asLong();
      if (oldest <= offset || Long.valueOf(offset).equals(from)) {
        throw refused;
      }
      spec.commandLine()
          .getErr()
          .printf(
              "retention has deleted offsets %s to %s before they were read%n", offset, oldest - 1);
      return LogTarget.object().put("next", oldest);
    }
  }

  /** Returns false if the output is closed. */
  private boolean print(JsonNode records) {
    var lines = new StringBuilder();
    for (JsonNode each : records) {
      lines.append(target.json() ? each.toString() : textOf(each.path("value"))).append('\n');
    }
    PrintWriter out = spec.commandLine().getOut();
    out.print(lines);
    return !out.checkError();
  }

  private static String textOf(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText("")), UTF_8);
  }

  private void commit(String name, long offset) {
    ObjectNode body = LogTarget.object().put("offset", offset);
    var _ = target.retry(follow, () -> target.change("put", target.path("groups", name), body));
  }
}
