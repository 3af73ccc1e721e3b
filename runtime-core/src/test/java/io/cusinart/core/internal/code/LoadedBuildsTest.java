package io.cusinart.core.internal.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.SerializationSettings;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoadedBuildsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<LoadedBuild> unloaded = new ArrayList<>();
  private final LoadedBuilds builds = new LoadedBuilds(unloaded::add);

  private LoadedBuild load(int number) {
    nanos.incrementAndGet();
    List<CodeFile> files =
        List.of(new CodeFile("app.jar", HexFormat.of().toHexDigits(number).repeat(8), 1));
    var loader = new BuildClassLoader(List.of(), getClass().getClassLoader(), Set.of());
    var codecs =
        new TaskCodecs(
            UserObjectCodec.create(new SerializationSettings(List.of(), 64, 1_024), loader));
    return builds.load(
        CodeFile.idOf(files), () -> new LoadedBuild(files, loader, codecs, nanos::get));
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

    assertThat(unloaded).containsExactly(all.get(3));
    assertThat(all.get(3).tryAcquire()).isFalse();
  }

  @Test
  void anIdleBuildIsUnloadedButNotOneWithALongTask() {
    LoadedBuild idle = load(1);
    assertThat(load(2).tryAcquire()).isTrue();
    assertThat(builds.unloadIdle(LoadedBuilds.MAX_IDLE)).isEqualTo(2);

    nanos.addAndGet(LoadedBuilds.MAX_IDLE.toNanos());

    assertThat(builds.unloadIdle(LoadedBuilds.MAX_IDLE)).isOne();
    assertThat(unloaded).containsExactly(idle);
  }
}
