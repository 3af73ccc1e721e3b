package io.cusinart.benchmarks.features;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Launcher;
import io.cusinart.process.JavaProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Times the features of each subject on a new cluster of {@code cusinart up}. Not thread-safe. */
public final class FeaturesMeasurement {

  private static final int NODES = 3;
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(5);
  private static final String CERTIFICATES = "ca";
  private static final String DRIVER = "driver";

  /** One class of each jar that the driver needs beside Cusinart. */
  private static final List<Class<?>> LIBRARIES =
      List.of(MeasurementFailure.class, ObjectMapper.class, JsonParser.class, JsonProperty.class);

  private final List<Feature> features;
  private final Consumer<String> progress;

  /** Selects the features whose names contain a match of the pattern. */
  public FeaturesMeasurement(Pattern only, Consumer<String> progress) {
    this.features =
        Feature.all().stream().filter(each -> only.matcher(each.name()).find()).toList();
    this.progress = progress;
    if (features.isEmpty()) {
      throw new IllegalArgumentException(
          "--only matches no feature: [%s]; their names begin with %s"
              .formatted(
                  only,
                  Feature.all().stream()
                      .map(Feature::subject)
                      .distinct()
                      .collect(Collectors.joining(", "))));
    }
  }

  /** Measures the build of a launcher. Blocks. */
  public FeaturesReport run(Launcher launcher) {
    var timings = new ArrayList<Timing>();
    var failures = new ConcurrentLinkedQueue<String>();
    features.stream()
        .collect(Collectors.groupingBy(Feature::subject, LinkedHashMap::new, Collectors.toList()))
        .forEach((subject, selected) -> {
          List<Timing> plain = runOnNewCluster(launcher, selected, false, failures);
          timings.addAll(
              subject.equals(Feature.TLS)
                  ? withBaselines(runOnNewCluster(launcher, selected, true, failures), plain)
                  : plain);
        });
    return new FeaturesReport(features, timings, List.copyOf(failures));
  }

  /** Gives each timing the time of the same feature on another cluster as its baseline. */
  private static List<Timing> withBaselines(List<Timing> timings, List<Timing> others) {
    var joined = new ArrayList<Timing>();
    for (Timing own : timings) {
      for (Timing other : others) {
        if (own.feature().equals(other.feature()) && own.size() == other.size()) {
          joined.add(new Timing(own.feature(), own.size(), own.millis(), other.millis()));
        }
      }
    }
    return joined;
  }

  private List<Timing> runOnNewCluster(
      Launcher launcher, List<Feature> selected, boolean tls, Queue<String> failures) {
    var timings = new ConcurrentLinkedQueue<Timing>();
    try (var jvms = new BenchJvms("features")) {
      var up = new ArrayList<>(List.of("up", "--nodes=" + NODES));
      up.addAll(List.of("--service=kvs", "--service=log", "--service=files"));
      var submit = new ArrayList<>(List.of("submit", "--main=" + FeaturesDriver.class.getName()));
      LIBRARIES.forEach(type -> submit.add("--lib=" + Launcher.libraryOf(type)));
      if (tls) {
        issueCertificates(launcher, jvms);
        up.add("--tls=" + CERTIFICATES);
        submit.add("--tls=" + CERTIFICATES + "/" + DRIVER);
      }
      submit.add(Launcher.libraryOf(FeaturesDriver.class));
      submit.add(launcher.executable().toString());
      selected.forEach(each -> submit.add(each.name()));

      var _ =
          start(launcher, jvms, up)
              .awaitLine(line -> line.contains(" nodes are up;"), "its nodes", COMMAND_TIMEOUT);
      JavaProcess driver = start(launcher, jvms, submit);
      driver.onLine(line -> collect(line, timings, failures));
      jvms.awaitSuccess(driver, FeaturesDriver.TIMEOUT.multipliedBy(2L * selected.size() + 1));
    }
    return List.copyOf(timings);
  }

  private void collect(String line, Queue<Timing> timings, Queue<String> failures) {
    if (line.startsWith(FeaturesDriver.FAILED)) {
      failures.add(line);
      progress.accept(line);
    }
    Timing.parse(line)
        .ifPresent(timing -> {
          timings.add(timing);
          progress.accept(FeaturesReport.describe(timing));
        });
  }

  private static void issueCertificates(Launcher launcher, BenchJvms jvms) {
    var commands = new ArrayList<>(List.of("init"));
    for (int node = 1; node <= NODES; node++) {
      commands.add("issue node-" + node + " --host=127.0.0.1 --role=node --role=deploy");
    }
    commands.add("issue " + DRIVER + " --host=127.0.0.1 --role=node --role=deploy");
    for (String command : commands) {
      String[] words = "ca %s --dir=%s".formatted(command, CERTIFICATES).split(" ", -1);
      jvms.awaitSuccess(start(launcher, jvms, List.of(words)), COMMAND_TIMEOUT);
    }
  }

  private static JavaProcess start(Launcher launcher, BenchJvms jvms, List<String> words) {
    return jvms.start(launcher.isolatedCommand(words, jvms.directory()));
  }
}
