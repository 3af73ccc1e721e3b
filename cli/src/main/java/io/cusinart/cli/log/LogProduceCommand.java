package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.InputLines;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.server.JsonRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Appends the values of the command line, or the lines of stdin. */
@Command(
    name = "produce",
    mixinStandardHelpOptions = true,
    description =
        "Appends a record for each VALUE, or for each line of stdin, and prints its offset.")
final class LogProduceCommand implements Callable<Integer> {

  private static final int MAX_VALUE_BYTES = AppendRequest.MAX_VALUE_BYTES;

  /** Enough for the JSON of the largest record. */
  private static final int MAX_RECORD_CHARS = 2 * MAX_VALUE_BYTES;

  /** The beginning of a line of {@code consume --json}. */
  private static final Pattern PRINTED_RECORD =
      Pattern.compile("\\{\"value\":(\"[^\"]*\"|null,\"null_value\":true),\"offset\":");

  @Parameters(paramLabel = "VALUE", arity = "0..*", description = "Text of a record.")
  private List<String> values = new ArrayList<>();

  @Option(names = "--key", description = "Key of each record.")
  private @Nullable String key;

  @Option(names = "--binary", description = "Appends all of stdin as one record, byte for byte.")
  private boolean binary;

  @Option(
      names = "--records",
      description =
          "Reads each line as a record in JSON, as `consume --json` prints it, and keeps its key,"
              + " headers and timestamp.")
  private boolean records;

  @Option(
      names = "--retry-for",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "How long to retry while no server can append. Default: ${DEFAULT-VALUE}.")
  private int retrySeconds;

  @Mixin private LogTarget target = new LogTarget();

  @Spec private CommandSpec spec;

  private long appended;

  @Override
  public Integer call() throws IOException {
    if (binary && !values.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--binary reads stdin, and takes no VALUE");
    }
    if (records && (binary || key != null || !values.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "--records reads stdin, and takes no VALUE, --key or --binary");
    }
    if (retrySeconds < 0) {
      throw new ParameterException(
          spec.commandLine(), "--retry-for must be 0 or more seconds but is " + retrySeconds);
    }
    try (var node = target) {
      node.setRetryPeriod(Duration.ofSeconds(retrySeconds));
      JsonNode log = node.get(node.path(), Map.of());
      if (values.isEmpty()) {
        node.enableFailover(log);
      }
      appendAll(new RecordProducer(node, node.log(), this::printOffsets));
    } catch (RuntimeFailure | IOException failure) {
      if (appended == 0) {
        throw failure;
      }
      throw new RuntimeFailure.Indeterminate(
          "%s; %sthe first %s records were appended, so do not send them again"
              .formatted(
                  failure.getMessage(),
                  failure instanceof RuntimeFailure.Indeterminate ? "at least " : "",
                  appended));
    }
    return ExitStatus.DONE;
  }

  private void appendAll(RecordProducer writer) throws IOException {
    try {
      addAll(writer);
    } catch (RuntimeFailure.Invalid badInput) {
      writer.flush();
      throw badInput;
    }
    writer.flush();
  }

  private void addAll(RecordProducer writer) throws IOException {
    values.forEach(each -> writer.add(recordOf("a value", each.getBytes(UTF_8))));
    if (binary) {
      writer.add(recordOf("stdin", System.in.readNBytes(MAX_VALUE_BYTES + 1)));
    } else if (values.isEmpty()) {
      int maxChars = records ? MAX_RECORD_CHARS : MAX_VALUE_BYTES;
      var lines = new InputLines(System.in, UTF_8, maxChars, ", or use --binary", writer::flush);
      for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
        addLine(writer, line.get(), lines.number());
      }
    }
  }

  private void addLine(RecordProducer writer, String line, long number) {
    if (!records) {
      if (number == 1 && PRINTED_RECORD.matcher(line).lookingAt()) {
        spec.commandLine()
            .getErr()
            .println(
                "each line is appended as text; to restore the output of `log consume --json`, use --records");
      }
      writer.add(recordOf("line " + number, line.getBytes(UTF_8)));
    } else if (!line.isBlank()) {
      try {
        writer.add(JsonRecords.parse(line));
      } catch (LogFailure malformed) {
        throw new RuntimeFailure.Invalid(
            "line %s is not a record: %s".formatted(number, malformed.getMessage()));
      }
    }
  }

  private ObjectNode recordOf(String source, byte[] value) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "%s has more than %s bytes, the limit of a value; split it"
              .formatted(source, MAX_VALUE_BYTES));
    }
    ObjectNode record = LogTarget.object().put("value", value);
    return key == null ? record : record.put("key", key.getBytes(UTF_8));
  }

  private void printOffsets(long first, int count) {
    appended += count;
    spec.commandLine()
        .getOut()
        .println(
            LongStream.range(first, first + count)
                .mapToObj(each -> target.json() ? "{\"offset\":" + each + "}" : Long.toString(each))
                .collect(Collectors.joining("\n")));
  }
}
