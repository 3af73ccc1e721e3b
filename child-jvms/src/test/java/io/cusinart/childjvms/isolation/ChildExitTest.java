package io.cusinart.childjvms.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChildExitTest {
  private static final AttemptKey KEY = new AttemptKey(new TaskId(1, 1), 1, 1);

  private static boolean isRepeated(int status, boolean innocent) {
    Reply reply = ChildExit.of(status, 1 << 27, Optional.empty()).replyTo(KEY, innocent);
    return ((Reply.Threw) reply).retryAfterNanos() > 0;
  }

  @Test
  void aCrashIsDescribedByTheHeadOfItsReport(@TempDir Path directory) throws IOException {
    Path report =
        Files.writeString(
            directory.resolve("report"),
            """
            #
            #  SIGBUS (0x7) at pc=0x1, pid=2, tid=3
            # JRE version: any
            # Problematic frame:
            # C  [libscan.so+0x10]  decode+0x4
            """);

    assertThat(ChildExit.of(134, 1 << 27, Optional.of(report)).text())
        .isEqualTo(
            "the child JVM has crashed with SIGBUS in C [libscan.so+0x10] decode+0x4; its report is "
                + report);
  }

  @Test
  void onlyATaskThatHasNotEndedItsChildIsRepeated() {
    assertThat(isRepeated(3, false)).isFalse();
    assertThat(isRepeated(134, false)).isFalse();
    assertThat(isRepeated(ChildErrorHandler.OUT_OF_MEMORY, false)).isFalse();
    assertThat(isRepeated(137, false)).isTrue();
    assertThat(isRepeated(3, true)).isTrue();
  }
}
