package io.cusinart.core.node.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.code.LibraryRemains.Copy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LibraryUsageTest {
  private static final long PLENTY = 100_000;

  private static LibraryUsage usage(int copies, long mibOfEach, long freeMib) {
    return new LibraryUsage(
        IntStream.range(0, copies)
            .mapToObj(i -> new Copy(i, "/tmp/libdb2_1234567" + i + ".so", mibOfEach << 20))
            .toList(),
        List.of(),
        freeMib << 20);
  }

  @Test
  void smallLibrariesAreNotReportedAndLargeOnesNeedARestart() {
    assertThat(usage(31, 1, PLENTY).isReported()).isFalse();
    assertThat(usage(1, 58, PLENTY).isReported()).isTrue();
    assertThat(usage(4, 58, PLENTY).isRestartDue()).isFalse();
    assertThat(usage(5, 58, PLENTY).isRestartDue()).isTrue();
  }

  @Test
  void aSmallTemporaryDirectoryLowersTheLimit() {
    assertThat(usage(1, 58, 192).isRestartDue()).isTrue();
    assertThat(usage(1, 1, 0).isRestartDue()).isFalse();
  }

  @Test
  void manyThreadsNeedARestart() {
    var threads = new Leftover(Leftover.Kind.LIBRARY_THREADS, 1, "a", LibraryUsage.MAX_THREADS);
    assertThat(new LibraryUsage(List.of(), List.of(threads), 0).isRestartDue()).isTrue();
  }

  @Test
  void theWarningAddsUpTheCopiesOfALibrary() {
    assertThat(new LeftoverIssues("a", _ -> "p").ofLibraries(usage(5, 58, PLENTY)).text())
        .contains("290 MiB of libdb2_*.so (limit 256 MiB)", "`cusinart restart a`");
  }
}
