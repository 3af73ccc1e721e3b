package io.cusinart.core.operator.debug;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.Admin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The recordings of a worker. The JVM has only one recorder. */
@Isolated
final class HotspotCommandsTest {

  private static String send(HotspotCommands worker, String verb, String id) {
    String json = CommandJson.write(new HotspotCommands.Request(id, HotspotCommands.WORKER));
    return Stages.join(worker.verbs().handle(new Admin.Command(verb, json)));
  }

  private static byte[] fetch(HotspotCommands worker) {
    return CommandJson.read(send(worker, HotspotCommands.FETCH, "a"), byte[].class);
  }

  private static List<Recording> recordings() {
    return FlightRecorder.getFlightRecorder().getRecordings();
  }

  @Test
  void aFileLacksTheEnvironmentEvenIfAnotherRecordingHasIt(@TempDir Path folder) throws Exception {
    try (var worker = new HotspotCommands(List::of, Optional::empty, HotspotCommands.LEASE);
        var other = new Recording()) {
      other.enable("jdk.InitialEnvironmentVariable");
      other.enable("jdk.InitialSystemProperty");
      other.start();
      send(worker, HotspotCommands.START, "a");
      System.gc();

      byte[] bytes = fetch(worker);

      assertThat(fetch(worker)).isEmpty();
      assertThat(recordings()).containsExactly(other);
      assertThat(RecordingFile.readAllEvents(Files.write(folder.resolve("a.jfr"), bytes)))
          .extracting(event -> event.getEventType().getName())
          .contains("jdk.GarbageCollection")
          .isSubsetOf(
              "jdk.GarbageCollection",
              "jdk.ExecutionSample",
              "jdk.NativeMethodSample",
              TaskStatesEvent.NAME,
              ThreadTimeEvent.NAME);
      assertThat(new String(bytes, ISO_8859_1))
          .doesNotContain(System.getenv("PATH"), System.getProperty("java.home"));
    }
  }

  @Test
  void aFetchStopsARecordingThatStillRuns() {
    try (var worker = new HotspotCommands(List::of, Optional::empty, HotspotCommands.LEASE)) {
      Function<String, String> send =
          verb -> Stages.join(worker.verbs().handle(new Admin.Command(verb, "{\"id\":\"a\"}")));

      assertThat(send.apply("start")).isEqualTo("true");
      assertThat(CommandJson.read(send.apply("fetch"), byte[].class)).startsWith('F', 'L', 'R');
    }
  }

  @Test
  void aFileHasOnlyTheProcessorTimesOfItsOwnRecording(@TempDir Path path) throws IOException {
    var folder = new RecordingFolder(path);
    try (var recording = new FlightRecording(folder, List::of)) {
      for (int id : List.of(folder.id(), folder.id() + 1)) {
        var event = new ThreadTimeEvent();
        event.recording = id;
        event.commit();
      }
      recording.stop(path.resolve("all.jfr"));
    }

    FlightRecording.copyOwnEvents(folder, path.resolve("all.jfr"), path.resolve("own.jfr"));

    assertThat(RecordingFile.readAllEvents(path.resolve("own.jfr")))
        .filteredOn(event -> event.getEventType().getName().equals(ThreadTimeEvent.NAME))
        .extracting(event -> event.getInt("recording"))
        .containsOnly(folder.id());
  }

  @Test
  void aRecordingEndsWhenItsCommandIsSilent() {
    try (var worker = new HotspotCommands(List::of, Optional::empty, Duration.ofMillis(200))) {
      send(worker, HotspotCommands.START, "a");

      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> recordings().isEmpty());

      assertThatThrownBy(() -> fetch(worker)).hasMessageContaining("its recording is gone");
    }
  }

  @Test
  void aWorkerMakesFourRecordingsAndEndsThemWhenItCloses() {
    try (var worker = new HotspotCommands(List::of, Optional::empty, HotspotCommands.LEASE)) {
      IntStream.range(0, 4).forEach(id -> send(worker, HotspotCommands.START, "" + id));

      assertThatThrownBy(() -> send(worker, HotspotCommands.START, "fifth"))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("4 recordings, the limit");
    }
    assertThat(recordings()).isEmpty();
  }
}
