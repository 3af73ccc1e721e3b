package io.cusinart.benchmarks.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.files.SigningClient.Body;
import io.cusinart.benchmarks.measure.Medians;
import io.cusinart.benchmarks.measure.Table;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.Split;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The measurements of {@code bench files}. Each returns its lines of the report, and blocks.
 *
 * @param parent the directory that takes the data
 * @param length the length of one measurement
 */
public record FilesMeasurement(Path parent, Duration length, Consumer<String> progress) {

  private static final String ELECTIONS = "cusinart_shard_elections_total";
  private static final String READ_BYTES = "cusinart_files_read_bytes_total";
  private static final int TEXTS = 100;
  private static final String LINE =
      "the quick brown fox jumps over the lazy dog once more and again\n";
  private static final int LINES_PER_TEXT = 65_536;

  /** Lets three nodes and SeaweedFS take turns, after a warm-up for each. */
  public List<String> compare(int rounds, Optional<Path> weed)
      throws IOException, InterruptedException {
    try (var nodes = new FilesNodes(3, parent);
        var seaweed = new SeaweedNodes(weed.orElse(Path.of("weed")), parent)) {
      // SeaweedFS starts first, since its volume servers register some time after its port opens.
      List<S3Load> peer =
          weed.isPresent() ? List.of(new S3Load(seaweed.start(), length)) : List.of();
      var loads = new ArrayList<>(List.of(new S3Load(nodes.start(), length)));
      loads.addAll(peer);
      var figures = new LinkedHashMap<S3Load, List<List<Double>>>();
      for (S3Load each : loads) {
        each.awaitReady();
        each.warmUp();
      }
      progress.accept("warmed up");
      double elections = nodes.sum(ELECTIONS);
      for (int round = 1; round <= rounds; round++) {
        for (S3Load each : loads) {
          List<Double> measured = each.measure();
          progress.accept("round " + round + ": " + measured);
          figures.computeIfAbsent(each, _ -> new ArrayList<>()).add(measured);
        }
      }
      var lines = new ArrayList<>(table(List.copyOf(figures.values())));
      lines.add("");
      lines.add("Elections during the rounds: " + Math.round(nodes.sum(ELECTIONS) - elections));
      return lines;
    }
  }

  private static List<String> table(List<List<List<Double>>> systems) {
    var grid = new ArrayList<List<String>>();
    grid.add(
        List.of("median (rounds)", "Cusinart", "SeaweedFS", "ratio")
            .subList(0, 2 * systems.size()));
    for (int i = 0; i < S3Load.ROWS.size(); i++) {
      int row = i;
      var cells = new ArrayList<>(List.of(S3Load.ROWS.get(row)));
      var medians = new ArrayList<Double>();
      for (List<List<Double>> system : systems) {
        List<Double> all = system.stream().map(each -> each.get(row)).toList();
        medians.add(Medians.of(all).orElseThrow());
        cells.add(
            all.stream()
                .map(Table::number)
                .collect(Collectors.joining(" ", Table.number(medians.getLast()) + " (", ")")));
      }
      if (medians.size() == 2) {
        cells.add(String.format(Locale.ROOT, "%.2f", medians.getFirst() / medians.getLast()));
      }
      grid.add(cells);
    }
    return Table.markdown(grid, 1);
  }

  /** Writes one object in a single request, and reads it back. */
  public String measureLarge(int mebibytes) throws IOException {
    try (var nodes = new FilesNodes(3, parent)) {
      SigningClient client = nodes.start();
      new S3Load(client, length).awaitReady();
      Body body = Body.random(1 << 20, mebibytes);
      long started = System.nanoTime();
      client.put(S3Load.BUCKET + "/huge", body);
      long written = System.nanoTime();
      client.get(S3Load.BUCKET + "/huge", body);
      return "One object of %s MiB in heaps of 256 MiB: up %s MiB/s, down %s MiB/s"
          .formatted(
              mebibytes,
              Table.number(mebibytes * 1e9 / (double) (written - started)),
              Table.number(mebibytes * 1e9 / (double) (System.nanoTime() - written)));
    }
  }

  /** Counts words on five nodes, in texts that were all uploaded through the first. */
  public String measureLocality() throws IOException {
    try (var nodes = new FilesNodes(5, parent)) {
      SigningClient client = nodes.start();
      new S3Load(client, length).awaitReady();
      var text = new Body(LINE.repeat(LINES_PER_TEXT).getBytes(UTF_8), 1);
      for (int i = 0; i < TEXTS; i++) {
        client.put(S3Load.BUCKET + "/text/" + i, text);
      }
      double localBefore = nodes.sum(READ_BYTES + "{source=\"local\"");
      double allBefore = nodes.sum(READ_BYTES);
      Map<String, Integer> tasks = countWords(nodes.seed());
      double local = nodes.sum(READ_BYTES + "{source=\"local\"") - localBefore;
      return "Word count over %s texts of 4 MiB on five nodes: %s %% of the bytes read locally; tasks per node: %s"
          .formatted(
              TEXTS,
              Table.number(100 * local / (nodes.sum(READ_BYTES) - allBefore)),
              tasks.values());
    }
  }

  private record Counted(String node, long words) {}

  private static Counted count(Split split, TaskContext task) {
    try (var lines = task.service(ObjectStore.class).lines(split)) {
      return new Counted(
          task.node().value(), lines.mapToLong(each -> each.split(" ", -1).length).sum());
    }
  }

  private static Map<String, Integer> countWords(String seed) throws IOException {
    NodeSettings settings =
        NodeSettings.defaults().withName("bench").withPort(0).withSeeds(List.of(seed));
    try (Cusinart node = Cusinart.start(settings.asClient())) {
      List<Split> splits = ObjectStores.open(node).splits("bench", "text/");
      List<Counted> counts = node.engine().mapAll(FilesMeasurement::count, splits);
      long words = counts.stream().mapToLong(Counted::words).sum();
      if (words != (long) TEXTS * LINES_PER_TEXT * LINE.split(" ", -1).length) {
        throw new IOException("the word count is wrong: " + words);
      }
      var tasks = new TreeMap<String, Integer>();
      counts.forEach(each -> tasks.merge(each.node(), 1, Integer::sum));
      return tasks;
    }
  }
}
