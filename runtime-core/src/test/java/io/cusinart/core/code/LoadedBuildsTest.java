package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoadedBuildsTest {

  private static final List<CodeFile> FILES = List.of(new CodeFile("app.jar", "0".repeat(64), 1));

  private final AtomicLong nanos = new AtomicLong();
  private final LoadedBuilds builds = new LoadedBuilds();

  private LoadedBuild load(int program) {
    nanos.incrementAndGet();
    return builds.load(program, CodeFile.idOf(FILES), () -> create(program));
  }

  private LoadedBuild create(int program) {
    try {
      var loader =
          new ShippedClassLoader(
              List.of(),
              getClass().getClassLoader(),
              Set.of(),
              new BuildEnvironment(ProgramEnvironment.EMPTY));
      var codec = UserObjectCodec.create(new SerializationSettings(List.of(), 64, 1_024), loader);
      return new LoadedBuild(program, FILES, loader, new TaskCodecs(codec), nanos::get);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Test
  void aFurtherBuildReplacesOnlyAnUnusedOne() {
    List<LoadedBuild> all =
        IntStream.range(0, LoadedBuilds.MAX_LOADED).mapToObj(this::load).toList();
    assertThat(all).allMatch(LoadedBuild::tryAcquire);
    assertThatThrownBy(() -> load(100)).isInstanceOf(TaskRefusedException.class);

    all.get(3).release();
    nanos.incrementAndGet();
    all.get(1).release();
    var _ = load(100);

    assertThat(all).filteredOn(LoadedBuild::isRetired).containsExactly(all.get(3));
    assertThat(all.get(3).tryAcquire()).isFalse();
  }

  @Test
  void retiredBuildIsUnloadedAfterItsLastTaskAndLoadedAnew() {
    LoadedBuild build = load(1);
    assertThat(load(1)).isSameAs(build);
    assertThat(build.tryAcquire()).isTrue();

    build.retire();
    assertThat(build.unloaded().getAsBoolean()).isFalse();
    assertThat(load(1)).isNotSameAs(build);

    build.release();
    assertThat(build.unloaded().getAsBoolean()).isTrue();
  }
}
