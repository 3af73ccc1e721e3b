package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the tour of the key-value store, on free ports, and expects its output. */
@Timeout(400)
@Tag("long")
final class KvsTourIT {
  private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.*)\\n((?:[^$`].*\\n)*)");

  private final List<JavaProcess> jobs = new ArrayList<>();

  @Test
  void commandsOfTheTourPrintWhatItShows(@TempDir Path directory) throws IOException {
    var steps =
        STEP.matcher(withFreePorts(Files.readString(Path.of("../docs/guide/key-value-tour.md"))))
            .results()
            .toList();
    assertThat(steps).hasSizeGreaterThan(10);
    try (var servers = new KvsProcesses(directory)) {
      for (var step : steps) {
        run(servers, List.of(step.group(1).split(" ", -1)), step.group(2));
      }
    }
    assertThat(jobs.getFirst().lines().stream().filter(line -> !line.startsWith("Picked up")))
        .first()
        .isEqualTo("Data is in cusinart-kvs/a");
  }

  private static String withFreePorts(String page) {
    Iterator<Integer> free = FreePorts.pick(6).iterator();
    var ports = new HashMap<String, String>();
    return Pattern.compile("\\b1?63\\d\\d\\b")
        .matcher(page)
        .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> "" + free.next()));
  }

  private void run(KvsProcesses servers, List<String> words, String expected) {
    List<String> arguments = words.subList(1, words.size());
    if (words.getLast().equals("&")) {
      jobs.add(servers.start(arguments.subList(0, arguments.size() - 1)));
      servers.await(() -> assertPrinted(String.join("\n", jobs.getLast().lines()), expected));
    } else if (words.getFirst().equals("kill")) {
      words.stream()
          .skip(2)
          .forEach(job -> jobs.get(Integer.parseInt(job.substring(1)) - 1).kill());
    } else if (words.getFirst().equals("redis-cli")) {
      List<String> asOnATerminal =
          Stream.concat(Stream.of("redis-cli", "--no-raw"), arguments.stream()).toList();
      servers.await(() -> assertPrinted(KvsProcesses.run(asOnATerminal), expected));
    } else {
      if (arguments.getFirst().equals("shards")) {
        servers.awaitThreeReplicas(words.getLast());
      }
      servers.await(
          () -> assertPrinted(CliResult.of(arguments.toArray(String[]::new)).out(), expected));
    }
  }

  private static void assertPrinted(String printed, String expected) {
    assertThat(printed).isNotBlank();
    expected
        .lines()
        .forEach(line ->
            assertThat(printed)
                .containsPattern("(?m)^" + Pattern.quote(line).replace("…", "\\E.*\\Q") + "$"));
  }
}
