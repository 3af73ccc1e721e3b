package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.terminal.ExitStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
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

/** Appends records as an idempotent producer, so that a repeated request adds no duplicates. */
@Command(
    name = "produce",
    mixinStandardHelpOptions = true,
    description =
        "Appends a record for each VALUE, or for each line of stdin, and prints its offset.")
final class LogProduceCommand implements Callable<Integer> {

  /** The largest value whose base64 fits into a request to a node's port. */
  private static final int MAX_VALUE_BYTES = 700_000;

  private static final int BATCH_BYTES = 400_000;
  private static final int RECORD_OVERHEAD_BYTES = 24;

  @Parameters(paramLabel = "VALUE", arity = "0..*", description = "Text of a record.")
  private List<String> values = new ArrayList<>();

  @Option(names = "--key", description = "Key of each record.")
  private @Nullable String key;

  @Option(names = "--binary", description = "Appends all of stdin as one record, byte for byte.")
  private boolean binary;

  @Mixin private LogTarget target = new LogTarget();

  @Spec private CommandSpec spec;

  private final String producer = UUID.randomUUID().toString();
  private final List<byte[]> batch = new ArrayList<>();
  private int batchBytes;
  private long sequence;

  @Override
  public Integer call() throws IOException {
    if (binary && !values.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--binary reads stdin, and takes no VALUE");
    }
    try (var node = target) {
      var _ = node.get(node.path(), Map.of());
      try {
        addAll();
      } catch (RuntimeFailure.Invalid badInput) {
        flush();
        throw badInput;
      }
      flush();
    }
    return ExitStatus.DONE;
  }

  private void addAll() throws IOException {
    values.forEach(each -> add(each.getBytes(UTF_8)));
    if (binary) {
      add(System.in.readNBytes(MAX_VALUE_BYTES + 1));
    } else if (values.isEmpty()) {
      var lines = new InputLines(System.in, MAX_VALUE_BYTES);
      for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
        add(line.get().getBytes(UTF_8));
        if (!lines.isReady()) {
          flush();
        }
      }
    }
  }

  private void add(byte[] value) {
    if (value.length > MAX_VALUE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "a value has more than %s bytes, the limit of this command; send it by HTTP or gRPC"
              .formatted(MAX_VALUE_BYTES));
    }
    int bytes =
        value.length + RECORD_OVERHEAD_BYTES + (key == null ? 0 : key.getBytes(UTF_8).length);
    if (batchBytes + bytes > BATCH_BYTES) {
      flush();
    }
    batch.add(value);
    batchBytes += bytes;
  }

  private void flush() {
    int count = batch.size();
    if (count == 0) {
      return;
    }
    ObjectNode request = LogTarget.object().put("producer", producer).put("sequence", sequence);
    var records = request.putArray("records");
    for (byte[] value : batch) {
      ObjectNode record = records.addObject().put("value", value);
      Optional.ofNullable(key).ifPresent(text -> record.put("key", text.getBytes(UTF_8)));
    }
    batch.clear();
    batchBytes = 0;
    long first =
        target
            .retry(false, () -> target.change("post", target.path("records"), request))
            .path("offset")
            .asLong();
    sequence += count;
    spec.commandLine()
        .getOut()
        .println(
            LongStream.range(first, first + count)
                .mapToObj(each -> target.json() ? "{\"offset\":" + each + "}" : Long.toString(each))
                .collect(Collectors.joining("\n")));
  }
}
