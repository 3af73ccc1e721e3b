package io.cusinart.cli;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code up} in a directory of commit 225b125c, whose node was killed. It has times with
 * offsets in all stores, {@code Bytes} in a value, the node's events and the port of an actor. The
 * archive's {@code Stored.java} has written the data under other zone rules for Lisbon and Lima, so
 * a reader that ignores the offsets gets other instants. Never regenerate the archive.
 */
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class ZonedTimesCompatibilityIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PREFERRED_PORT = "23411";
  private static final String REMEMBERED_PORT = "23511";

  private final Path directory;
  private final JsonNode expected;
  private final Map<String, Integer> freePorts;

  ZonedTimesCompatibilityIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    ReleasedFiles.unpack("node-225b125c", directory);
    expected = JSON.readTree(directory.resolve("expected.json").toFile());
    List<Integer> ports = FreePorts.pick(4);
    freePorts =
        Map.of(
            PREFERRED_PORT,
            ports.get(0),
            REMEMBERED_PORT,
            ports.get(1),
            "23864",
            ports.get(2),
            "18471",
            ports.get(3));
    String door = "one/node-1/parts/peer-actors/door-port-" + PREFERRED_PORT;
    for (String name : List.of("Door.java", "one/ports", "one/node-1/members", door)) {
      Path file = directory.resolve(name);
      Files.writeString(file, withFreePorts(Files.readString(file)));
    }
    Files.move(directory.resolve(door), directory.resolve(withFreePorts(door)));
  }

  private String withFreePorts(String text) {
    return Pattern.compile(String.join("|", freePorts.keySet()))
        .matcher(text)
        .replaceAll(old -> String.valueOf(freePorts.get(old.group())));
  }

  private UpProcess startNode() throws IOException {
    return new UpProcess(
        directory.resolve("one"),
        1,
        "",
        "--heap=256m",
        "--no-dashboard",
        "--service=log",
        "--lib=" + directory.resolve("Door.java"));
  }

  private List<String> submit(String... steps) {
    var arguments =
        new ArrayList<>(List.of("submit", "--local", "--dir=one", "Stored.java", "ready"));
    arguments.addAll(List.of(steps));
    try (var processes = ProcessGroup.open()) {
      JavaProcess process =
          processes.start(
              JavaCommand.of(Main.class)
                  .quickJvm()
                  .withAotCache()
                  .withEnvironment("LC_ALL", "C.UTF-8")
                  .withDirectory(directory)
                  .withArgs(arguments));
      assertThat(process.awaitExit(UpProcess.TIMEOUT)).as("%s", process.lines()).isZero();
      return process.lines();
    }
  }

  /** Checks that the node's events begin with the stored ones, and returns the later kinds. */
  private List<String> kindsAfterStoredEvents(UpProcess up) throws IOException {
    var events = new ArrayList<List<String>>();
    for (String line : up.run("events --json").out().lines().toList()) {
      JsonNode event = JSON.readTree(line);
      events.add(
          Stream.of("at", "kind", "node", "text").map(name -> event.path(name).asText()).toList());
    }
    var stored = new ArrayList<List<String>>();
    for (JsonNode event : expected.required("events")) {
      stored.add(Stream.of(0, 1, 2, 3).map(index -> event.path(index).asText()).toList());
    }
    assertThat(events.stream().limit(stored.size())).containsExactlyElementsOf(stored);
    return events.stream().skip(stored.size()).map(event -> event.get(1)).toList();
  }

  @Test
  void killedNodeHasAllItsData() throws IOException {
    String producer = expected.required("producer").asText();
    try (UpProcess up = startNode()) {
      assertThat(up.awaitLine("serves door at ")).contains(":" + freePorts.get(REMEMBERED_PORT));
      assertThat(kindsAfterStoredEvents(up)).containsOnlyOnce("crashed");
      assertThat(
              submit(
                  "times",
                  "keys",
                  "rewrite",
                  "array",
                  "bytes",
                  "result",
                  "entity",
                  "records",
                  "repeat=" + producer,
                  "skip=" + producer))
          .contains(
              "= times: true",
              "= keys: 8",
              "= rewrite: 8 7",
              "= array: true",
              "= bytes: true",
              "= result: true",
              "= entity: true true",
              "= records: true",
              "= repeat=" + producer + ": 500 501",
              "= skip=" + producer + ": Invalid");
    }
  }

  @Test
  void eventsOfAStoppedNodeShowNoCrash() throws IOException {
    Files.copy(
        directory.resolve("stopped.events"),
        directory.resolve("one/node-1/node.events"),
        REPLACE_EXISTING);

    try (UpProcess up = startNode()) {
      assertThat(kindsAfterStoredEvents(up)).isNotEmpty().doesNotContain("crashed");
    }
  }
}
