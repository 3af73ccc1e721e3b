package io.cusinart.testkit.internal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The faults have their effect on this kernel, so that tests which use them prove something. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class LoopDiskTest {

  @Test
  void powerCutKeepsOnlyWhatWasForced(@TempDir Path directory) throws IOException {
    Path folder = directory.resolve("disk");
    try (var disk = LoopDisk.mount(directory.resolve("image"), folder)) {
      Path cached = Files.writeString(folder.resolve("cached"), "lost");
      Path forced = Files.writeString(folder.resolve("forced"), "kept", CREATE, SYNC);
      disk.cutPower();
      assertThatThrownBy(() -> Files.createFile(folder.resolve("late")))
          .isInstanceOf(IOException.class);
      disk.restorePower();
      assertThat(forced).hasContent("kept");
      assertThat(cached.toFile().length()).isZero();
    }
  }

  @Test
  void writeToAFrozenDiskEndsAfterTheThaw(@TempDir Path directory) throws Exception {
    Path folder = directory.resolve("disk");
    try (var disk = LoopDisk.mount(directory.resolve("image"), folder)) {
      disk.freeze();
      var write = new FutureTask<>(() -> Files.writeString(folder.resolve("file"), "late"));
      Thread.ofPlatform().start(write);
      assertThatThrownBy(() -> write.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      disk.thaw();
      assertThat(write.get(1, TimeUnit.MINUTES)).hasContent("late");
    }
  }
}
