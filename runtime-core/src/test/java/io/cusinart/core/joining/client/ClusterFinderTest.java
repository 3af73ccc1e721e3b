package io.cusinart.core.joining.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.ClusterFinder.Address;
import io.cusinart.core.joining.client.ClusterFinder.Preset;
import io.cusinart.core.joining.client.ClusterFinder.Profile;
import io.cusinart.core.joining.client.ClusterFinder.Up;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The steps of "Finding the cluster" in docs/commands.md. In each, all later steps apply too. */
final class ClusterFinderTest {
  private static final Path LOCAL = Path.of("cusinart-data");
  private static final Path OTHER = Path.of("other");
  private static final Path GIVEN = Path.of("given");
  private static final ClusterProfile RUNNING = profile(false);
  private static final ClusterProfile STOPPED = profile(true);
  private static final Preset LOG = new Preset("log:1", _ -> true, _ -> false);
  private static final Preset KVS = new Preset("kvs:1", _ -> true, _ -> false);
  private static final Preset SILENT = new Preset("silent:1", _ -> false, _ -> false);

  private record Ups(List<Path> running, List<Path> killed, List<Path> foreign)
      implements ClusterFinder.Ups {
    Ups(List<Path> running, List<Path> killed) {
      this(running, killed, List.of());
    }

    @Override
    public boolean runsIn(Path directory) {
      return running.contains(directory) || foreign.contains(directory);
    }

    @Override
    public boolean isForeign(Path directory) {
      return foreign.contains(directory);
    }

    @Override
    public boolean wasKilledIn(Path directory) {
      return killed.contains(directory);
    }
  }

  private static ClusterProfile profile(boolean stopped) {
    var node = new ClusterProfile.Node("ada", "ada:7000", null);
    return new ClusterProfile(Path.of("profile"), List.of(node), stopped);
  }

  private static Ups ups(Path... running) {
    return new Ups(List.of(running), List.of());
  }

  private static ClusterFinder named(ClusterProfile profile, Path... running) {
    return new ClusterFinder(LOCAL, ups(running), true, () -> Optional.of(profile));
  }

  private static ClusterFinder withDefault(ClusterProfile profile, Path... running) {
    return new ClusterFinder(LOCAL, ups(running), false, () -> Optional.of(profile));
  }

  private static ClusterFinder withoutProfile(Ups ups) {
    return new ClusterFinder(LOCAL, ups, false, Optional::empty);
  }

  @Test
  void optionsComeFirst() {
    ClusterFinder finder = named(RUNNING, LOCAL, OTHER);
    assertThat(finder.find("a:1", GIVEN, KVS)).isEqualTo(new Address("a:1"));
    assertThat(finder.find(null, GIVEN, KVS)).isEqualTo(new Up(GIVEN, false));
  }

  @Test
  void namedProfileIsSecondEvenIfItIsStopped() {
    assertThat(named(STOPPED, LOCAL, OTHER).find(null, null, KVS)).isEqualTo(new Profile(STOPPED));
  }

  @Test
  void upInTheWorkingDirectoryIsThird() {
    assertThat(withDefault(RUNNING, OTHER, LOCAL).find(null, null, LOG))
        .isEqualTo(new Up(LOCAL, false));
  }

  @Test
  void presetThatListensIsFourth() {
    assertThat(withDefault(RUNNING, OTHER).find(null, null, LOG)).isEqualTo(new Address("log:1"));
    ClusterFinder finder = withDefault(RUNNING, LOCAL);
    assertThat(finder.find(null, null, KVS)).isEqualTo(new Up(LOCAL, false));
    assertThat(finder.find(null, null, SILENT)).isEqualTo(new Up(LOCAL, false));
  }

  @Test
  void upOfAnotherAccountIsChosenOnlyByItsDirectory() {
    ClusterFinder withOwn = withoutProfile(new Ups(List.of(OTHER), List.of(), List.of(LOCAL)));
    assertThat(withOwn.find(null, null, null)).isEqualTo(new Up(OTHER, false));
    assertThat(withOwn.findConsole(null, null, LOCAL::equals)).isEqualTo(new Up(OTHER, false));

    ClusterFinder without = withoutProfile(new Ups(List.of(), List.of(), List.of(LOCAL)));
    assertThatThrownBy(() -> without.find(null, null, null))
        .hasMessageContaining("another account");
    assertThat(without.find(null, LOCAL, null)).isEqualTo(new Up(LOCAL, false));
  }

  @Test
  void presetOfAnotherAccountIsNeverChosen() {
    var foreign = new Preset("kvs:1", _ -> true, "kvs:1"::equals);
    assertThat(withoutProfile(ups(OTHER)).find(null, null, foreign))
        .isEqualTo(new Up(OTHER, false));
    assertThat(withoutProfile(ups()).find(null, null, foreign)).isEqualTo(new Up(LOCAL, true));
  }

  @Test
  void defaultProfileIsFifthUnlessItIsStoppedWhileAnUpRuns() {
    assertThat(withDefault(RUNNING, OTHER).find(null, null, SILENT))
        .isEqualTo(new Profile(RUNNING));
    assertThat(withDefault(STOPPED).find(null, null, SILENT)).isEqualTo(new Profile(STOPPED));
    assertThat(withDefault(STOPPED, OTHER).find(null, null, SILENT))
        .isEqualTo(new Up(OTHER, false));
  }

  @Test
  void onlyRunningUpIsSixth() {
    assertThat(withoutProfile(ups(OTHER)).find(null, null, null)).isEqualTo(new Up(OTHER, false));
    assertThatThrownBy(() -> withoutProfile(ups(OTHER, GIVEN)).find(null, null, null))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("several", "[other, given]");
  }

  @Test
  void withoutAClusterTheChoiceIsWhatExplainsTheFailure() {
    assertThat(withoutProfile(ups()).find(null, null, null)).isEqualTo(new Up(LOCAL, true));
    assertThat(withoutProfile(ups()).find(null, null, SILENT)).isEqualTo(new Address("silent:1"));

    ClusterFinder killed = withoutProfile(new Ups(List.of(), List.of(LOCAL)));
    assertThat(killed.find(null, null, SILENT)).isEqualTo(new Up(LOCAL, true));
    assertThat(killed.find(null, null, LOG)).isEqualTo(new Address("log:1"));
  }

  @Test
  void commandsThatNeedAnUpSkipProfiles() {
    assertThat(named(RUNNING, OTHER).findUp(null)).isEqualTo(new Up(OTHER, false));
  }

  @Test
  void consoleInTheWorkingDirectoryCountsAsAnUp() {
    ClusterFinder finder = withDefault(RUNNING, OTHER);
    assertThat(finder.findConsole(null, null, LOCAL::equals)).isEqualTo(new Up(LOCAL, false));
    assertThat(finder.findConsole(null, GIVEN, LOCAL::equals)).isEqualTo(new Up(GIVEN, false));
    assertThat(finder.findConsole(null, null, _ -> false)).isEqualTo(new Profile(RUNNING));
    assertThat(named(RUNNING).findConsole(null, null, LOCAL::equals))
        .isEqualTo(new Profile(RUNNING));
  }

  @Test
  void damagedProfileFailsOnlyCommandsThatWouldUseIt() {
    assertThat(damaged(LOCAL).find(null, null, null)).isEqualTo(new Up(LOCAL, false));
    assertThat(damaged(OTHER).find(null, null, LOG)).isEqualTo(new Address("log:1"));
    assertThatThrownBy(() -> damaged(OTHER).find(null, null, null)).hasMessage("damaged");
  }

  private static ClusterFinder damaged(Path running) {
    return new ClusterFinder(
        LOCAL,
        ups(running),
        false,
        () -> {
          throw new RuntimeFailure.Invalid("damaged");
        });
  }
}
