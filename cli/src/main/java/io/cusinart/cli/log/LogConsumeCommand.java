package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.PlainWriter;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints the records of a log. A group's offset is committed after its records are printed. */
@Command(
    name = "consume",
    mixinStandardHelpOptions = true,
    description = "Prints the value of each record as a line of text, or the record with --json.")
final class LogConsumeCommand implements Callable<Integer> {

  @Option(
      names = "--from",
      paramLabel = "OFFSET",
      description = "The first record. Default: the group's next one, or the oldest.")
  private @Nullable Long from;

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "Ends after this many records. Use it instead of `head` with a group.")
  private long max = Long.MAX_VALUE;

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
    if (max < 1) {
      throw new ParameterException(spec.commandLine(), "--max must be at least 1 but is " + max);
    }
    try (var node = target) {
      JsonNode log = node.get(node.path(), Map.of());
      var reader = RecordConsumer.of(node, log);
      long end = follow ? Long.MAX_VALUE : log.path("next").asLong();
      long offset = start(log);
      boolean first = from != null; // An offset of the user's is checked even at the end.
      for (long left = max; first || (offset < end && left > 0); first = false) {
        JsonNode page = read(reader, offset, Math.min(left, end - offset));
        print(page.path("records"), offset);
        long next = page.path("next").asLong();
        if (group != null && (first || next != offset)) {
          reader.commit(group, next, follow);
        }
        offset = next;
        left -= page.path("records").size();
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
  private JsonNode read(RecordConsumer reader, long offset, long count) {
    try {
      return reader.read(offset, count, follow);
    } catch (RuntimeFailure.Invalid refused) {
      if (Long.valueOf(offset).equals(from)) {
        throw refused;
      }
      long oldest = reader.oldestAfter(offset, refused);
      spec.commandLine()
          .getErr()
          .printf(
              "retention has deleted offsets %s to %s before they were read%n", offset, oldest - 1);
      return LogTarget.object().put("next", oldest);
    }
  }

  private void print(JsonNode records, long offset) {
    var lines = new StringBuilder();
    for (JsonNode each : records) {
      lines.append(target.json() ? each.toString() : textOf(each.path("value"))).append('\n');
    }
    PrintWriter out = PlainWriter.verbatim(spec.commandLine().getOut());
    out.print(lines);
    if (out.checkError()) {
      throw new RuntimeFailure.Invalid(
          "the output is closed or full, so the records from offset %s on were not all printed%s; to read only some, use --max N"
              .formatted(offset, group == null ? "" : " and are not committed"));
    }
  }

  private static String textOf(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText("")), UTF_8);
  }
}
