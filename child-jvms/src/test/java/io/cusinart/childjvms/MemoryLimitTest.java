package io.cusinart.childjvms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MemoryLimitTest {
  private static final List<String> TASK = List.of("0::/slurm/job/step/task");

  private static void limit(Path mount, String group, String text) throws IOException {
    Path folder = Files.createDirectories(mount.resolve(group));
    Files.writeString(folder.resolve("memory.max"), text + "\n");
  }

  @Test
  void leastLimitOfAParentIsSharedWithItsOtherGroups(@TempDir Path mount) throws IOException {
    limit(mount, "slurm", "4096");
    limit(mount, "slurm/job", "2048");
    limit(mount, "slurm/job/step", "max");

    MemoryLimit limit = MemoryLimit.read(8192, TASK, mount);

    assertThat(limit.bytes()).isEqualTo(2048);
    assertThat(limit.parentContains(List.of("0::/slurm/job/other"))).isTrue();
    assertThat(limit.parentContains(List.of("0::/slurm/job2/step"))).isFalse();
  }

  @Test
  void ownLimitHoldsIfNoParentHasALowerOne(@TempDir Path mount) throws IOException {
    limit(mount, "slurm/job", "2048");

    assertThat(MemoryLimit.read(1024, TASK, mount).bytes()).isEqualTo(1024);
    assertThat(MemoryLimit.read(1024, TASK, mount).parentContains(TASK)).isFalse();
    assertThat(MemoryLimit.read(8192, List.of(), mount).bytes()).isEqualTo(8192);
  }
}
