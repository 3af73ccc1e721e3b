package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.ResultStore;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.Fuzz;
import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.NamedResults;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.ReleasedData;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the results of an earlier version, and malformed ones. */
@Tag("cluster")
@Timeout(120)
final class ResultFormatsTest {

  private static final Duration DAY = Duration.ofDays(1);

  /** Repeats the lookup while the shard has no leader yet. */
  private static Optional<byte[]> find(ResultStore store, String key) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(() -> Stages.join(store.find(key)), _ -> true);
  }

  /** The archive has two jobs of three inputs, whose results are texts and records. */
  @Test
  void resultsOfVersion10ada3e4AreFoundAndKept(@TempDir Path directory) throws IOException {
    ReleasedData.unpack("results-10ada3e4", directory);
    try (var node =
        Cusinart.start(
            NodeSettings.defaults().withName("solo").withPort(0).withData(directory.toString()))) {
      ResultStore store =
          ShardedResultStore.open(node.services(), () -> new ResultSettings(DAY, 1_000, 80_000));
      for (int i = 1; i <= 3; i++) {
        byte[] text = find(store, "v1/text/" + i).orElseThrow();
        byte[] record = find(store, "v1/record/" + i).orElseThrow();

        assertThat(node.services().objects().decode(text)).isEqualTo("written " + i);
        assertThat(new String(record, ISO_8859_1)).contains("Keyed$Tota");
        assertThat(Stages.join(store.putIfAbsent("v1/text/" + i, record, DAY))).isEqualTo(text);
      }
      assertThat(find(store, "v1/text/4")).isEmpty();
      assertThat(Stages.join(store.deleteByPrefix("v1/text/"))).isEqualTo(3);
      assertThat(find(store, "v1/record/1")).isPresent();
    }
  }

  /** The job "convert" has stored a text and null. These bytes never change. */
  @Test
  void resultsWithTheNameOfTheirJobAreReadAndWritten() {
    List<String> samples = List.of("000007636f6e766572740566697273f4", "000007636f6e7665727400");
    try (var cluster = Cusinart.local(1)) {
      ResultStore store = cluster.service(ResultStore.class);
      JobOptions job = JobOptions.named("convert").withKeys((String key) -> key);
      cluster.engine().mapAll(new TextOrNull("first"), List.of("new/0", "new/1"), job);
      for (int i = 0; i < samples.size(); i++) {
        byte[] sample = HexFormat.of().parseHex(samples.get(i));
        assertThat(find(store, "new/" + i).orElseThrow())
            .asHexString()
            .isEqualToIgnoringCase(samples.get(i));
        var _ = Stages.join(store.putIfAbsent("old/" + i, sample, DAY));
      }

      assertThat(cluster.engine().mapAll(new TextOrNull("second"), List.of("old/0", "old/1"), job))
          .containsExactly("first", null);
    }
  }

  private record TextOrNull(String text) implements DistributedComputation<String, String> {
    @Override
    @SuppressWarnings("NullAway") // A result may be null.
    public String execute(String key, TaskContext task) {
      return key.endsWith("0") ? text : null;
    }
  }

  @Test
  void anyBytesAreSplitIntoANameAndAValue() throws InterruptedException {
    Fuzz.of(
            "named results",
            Stream.of(HexFormat.of().parseHex("000007636f6e7665727400")),
            IllegalArgumentException.class,
            input -> {
              assertThat(NamedResults.valueOf(input)).hasSize(NamedResults.valueBytesOf(input));
              assertThat(NamedResults.jobOf(input).isPresent())
                  .isEqualTo(NamedResults.valueBytesOf(input) < input.length);
            })
        .repeatably(3_000);
  }

  @Test
  void commandsAndSnapshotsAreDecodedOrRefused() throws IOException, InterruptedException {
    byte[] command = new ResultTable.Put("key", new byte[] {1, 2}, 100, 1_000).encode();
    var table = new ResultTable();
    var _ = table.apply(command, 0);
    byte[] claim = new ClaimTable.Claim("k", new Claimant(1, "t", 1, 0), null, 100).encode();
    var _ = table.apply(claim, 0);
    var snapshot = new ByteArrayOutputStream();
    table.snapshot().writeTo(snapshot);

    Fuzz.of(
            "result commands",
            Stream.of(command, claim, new ResultTable.Delete("k").encode()),
            IllegalArgumentException.class,
            input -> new ResultTable().apply(input, 0))
        .repeatably(3_000);
    Fuzz.of(
            "result snapshots",
            Stream.of(snapshot.toByteArray()),
            IOException.class,
            input -> new ResultTable().restore(new ByteArrayInputStream(input)))
        .repeatably(3_000);
  }
}
