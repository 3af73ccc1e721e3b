package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.code.LibraryRemains.Copy;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LibraryRemainsTest {
  private static final String MAPS =
      """
      7f00-7f01 r-xp 00001000 fe:00 17                 /tmp/a b/libkept.so (deleted)
      7f01-7f02 r--p 00000000 fe:00 18                 /tmp/exp data
      7f02-7f03 rwxp 00000000 00:00 0
      """;

  private final Copy kept = new Copy(1, "/tmp/a b/libkept.so", 10);
  private final Copy closed = new Copy(1, "/tmp/libclosed.so", 10);
  private final WeakReference<Object> loader = new WeakReference<>(MAPS);

  @Test
  void onlyExecutableFilesAreLibraries() {
    assertThat(MappedLibraries.parse(MAPS)).containsExactly(kept.path());
  }

  @Test
  void aLibraryThatStaysMappedOutlastsItsLoader() {
    var remains = new LibraryRemains(() -> Optional.of(MappedLibraries.parse(MAPS)));
    remains.add(kept, loader);
    remains.add(closed, loader);

    loader.clear();
    assertThat(Stream.generate(remains::inspect).limit(100)).allMatch(List.of(kept)::equals);
  }

  @Test
  void withoutProcALibraryCountsUntilItsLoaderIsCollected() {
    var remains = new LibraryRemains(Optional::empty);
    remains.add(kept, loader);
    assertThat(remains.inspect()).containsExactly(kept);

    loader.clear();
    assertThat(remains.inspect()).isEmpty();
  }
}
