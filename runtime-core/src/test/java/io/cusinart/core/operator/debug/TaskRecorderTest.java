package io.cusinart.core.operator.debug;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Priority;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.Replay;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TaskRecorderTest {
  private static final Reply.Flaw FLAW = new Reply.Flaw("java.lang.Error", "boom", "");

  private final UserObjectCodec codec =
      UserObjectCodec.create(
          new SerializationSettings(List.of(), 64, 1 << 20), getClass().getClassLoader());
  private final TaskRecorder recorder =
      new TaskRecorder("w", codec, (_, _) -> Map.of(7L, "x".repeat(20_000)), 100_000);

  private TaskId fail(int sequence, int inputBytes) {
    var id = new TaskId(1, sequence);
    var input = new Payload(new byte[inputBytes]);
    var request =
        new Request.RunTask(
            new AttemptKey(id, 1, 2),
            0,
            0,
            false,
            Priority.NORMAL,
            Payload.EMPTY,
            input,
            null,
            0,
            null);
    recorder.recordFailure(
        new TaskSnapshot(id, request, "Work", getClass(), input, null, null), FLAW);
    return id;
  }

  @Test
  void theLatestFailuresAreKeptWithOneCopyOfTheirSharedValue() {
    IntStream.range(0, 100).forEach(n -> fail(n, 10_000));

    assertThat(recorder.latest(100))
        .hasSize(7)
        .first()
        .extracting(each -> each.summary().task())
        .isEqualTo(new TaskId(1, 99).toString());
  }

  @Test
  void aReaderGetsEachFailureOnceAndLearnsHowManyThereWere() {
    IntStream.range(0, 100).forEach(n -> fail(n, 10_000));
    FailurePage first = recorder.page(new FailurePage.Query("of an earlier process", 99, null, 0));
    TaskId later = fail(100, 1);

    assertThat(first.last()).isEqualTo(100);
    assertThat(first.failures()).hasSize(7);
    assertThat(recorder.page(new FailurePage.Query(first.history(), 100, null, 0)).failures())
        .extracting(each -> each.summary().task())
        .containsExactly(later.toString());
  }

  @Test
  void aReaderCanAskForTheFailuresBeforeAPage() {
    IntStream.range(0, 5).forEach(n -> fail(n, 1));
    FailurePage all = recorder.page(new FailurePage.Query(null, 0, null, 0));
    FailurePage earlier = recorder.page(new FailurePage.Query(null, 0, null, 3));

    assertThat(all.oldest()).isEqualTo(1);
    assertThat(earlier.failures()).isEqualTo(all.failures().subList(3, 5));
  }

  @Test
  void theReplayOfATaskThatIsTooLargeNamesItsSizeAndTheLimit(@TempDir Path directory)
      throws IOException {
    TaskRecording kept = recorder.find(fail(1, 60_000)).orElseThrow();
    Replay replay = Replay.of(Files.write(directory.resolve("task"), kept.toBytes()));

    assertThat(kept.input()).isEmpty();
    assertThat(replay.failure()).contains("java.lang.Error: boom");
    assertThatThrownBy(replay::run).hasMessageContainingAll("60000 bytes", "50000 bytes", "--heap");
  }

  @Test
  void aFileThatIsTruncatedOrDamagedAtAnyByteIsRefused(@TempDir Path directory) throws IOException {
    TaskRecording kept = recorder.find(fail(1, 3)).orElseThrow();
    byte[] whole =
        new TaskRecording(kept.summary(), kept.computation(), kept.input(), Map.of(), kept.code())
            .toBytes();
    Path file = Files.write(directory.resolve("task"), whole);
    assertThat(TaskRecording.read(file).summary()).isEqualTo(kept.summary());

    for (int position = 0; position < whole.length; position++) {
      byte[] flipped = whole.clone();
      flipped[position] ^= 1;
      for (byte[] content : List.of(flipped, Arrays.copyOf(whole, position))) {
        Files.write(file, content);
        assertThatThrownBy(() -> TaskRecording.read(file))
            .isInstanceOf(RuntimeFailure.Invalid.class);
      }
    }
  }
}
