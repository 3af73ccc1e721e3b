package io.cusinart.core.operator.debug;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.management.HotSpotDiagnosticMXBean;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Reads all threads of this JVM, including virtual ones, from the JDK's thread dump. */
final class ThreadDump {

  /**
   * A thread.
   *
   * @param awaited the monitor that it waits to enter, or the object on which it is parked; or
   *     empty
   * @param monitors the monitors that it holds
   */
  record Entry(
      long id,
      String name,
      boolean virtual,
      String state,
      String awaited,
      List<String> monitors,
      List<String> frames) {}

  private ThreadDump() {}

  /**
   * Passes each thread to an action, so that only one of them is in memory. Blocks.
   *
   * @throws RuntimeFailure.Unavailable if the dump, which the JDK writes only to a file, fails
   */
  static void forEach(Consumer<Entry> action) {
    try {
      Path directory = TemporaryDirectory.create();
      try {
        Path file = directory.resolve("threads.json").toAbsolutePath();
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.JSON);
        read(file, action);
      } finally {
        TemporaryDirectory.delete(directory);
      }
    } catch (IOException failed) {
      throw new RuntimeFailure.Unavailable(
          "it cannot write a thread dump to its temporary directory (%s); free some space, or leave out --threads"
              .formatted(failed.getMessage()),
          Duration.ZERO);
    }
  }

  private static void read(Path file, Consumer<Entry> action) throws IOException {
    try (JsonParser parser = new JsonMapper().createParser(file.toFile())) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.START_ARRAY && "threads".equals(parser.currentName())) {
          while (parser.nextToken() == JsonToken.START_OBJECT) {
            action.accept(entryOf(parser.readValueAsTree()));
          }
        }
      }
    }
  }

  private static Entry entryOf(JsonNode thread) {
    String released = thread.path("waitingOn").asText();
    return new Entry(
        thread.path("tid").asLong(),
        thread.path("name").asText(),
        thread.path("virtual").asBoolean(),
        thread.path("state").asText(),
        thread.path("blockedOn").asText(thread.path("parkBlocker").path("object").asText()),
        thread
            .path("monitorsOwned")
            .valueStream()
            .flatMap(frame -> frame.path("locks").valueStream())
            .map(JsonNode::asText)
            .filter(monitor -> !monitor.equals(released))
            .toList(),
        thread.path("stack").valueStream().map(JsonNode::asText).toList());
  }
}
