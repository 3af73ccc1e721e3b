package io.cusinart.core.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.facts.Fact.SharedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedSettingsTest {

  private static final String KEY = "TCP::MaxConnections";
  private static final long NOON = Instant.parse("2026-11-23T12:00:00Z").toEpochMilli();
  private static final Clock AT_NOON = Clock.fixed(Instant.ofEpochMilli(NOON), ZoneOffset.UTC);

  @TempDir private Path directory;
  private final List<Fact> published = new ArrayList<>();
  private AtomicSettings<Sample> live = new AtomicSettings<>(Sample.FIRST);
  private Configurators modules = Configurators.inMemory();
  private SharedSettings shared = new SharedSettings(modules, Optional.empty());

  /** Simulates the start, or restart, of a process, which registers its module last. */
  @BeforeEach
  void start() {
    live = new AtomicSettings<>(Sample.FIRST);
    modules = Configurators.in(directory, AT_NOON);
    shared = new SharedSettings(modules, Optional.of(directory), ConfigFactory.empty(), AT_NOON);
    modules.register(Sample.module(live));
    published.clear();
    shared.publishTo(published::add);
  }

  private static SharedSetting change(int value, long atMillis) {
    return new SharedSetting(KEY, Integer.toString(value), atMillis, "bob at b");
  }

  private void receive(SharedSetting setting) {
    shared.applyFacts(List.of(setting));
  }

  private int connections() {
    return live.now().connections();
  }

  private String execute(String line) {
    return new ConsoleCommandHandler("a", modules, shared, PeerSettingsClient.NONE)
        .answer(line, "ada")
        .kind()
        .name();
  }

  @Test
  void changeForAllNodesIsPublishedWithALaterTimeThanAllBefore() {
    receive(change(7, NOON + 5));

    assertThat(execute("set --all-nodes TCP::MaxConnections 8")).isEqualTo("DONE");

    assertThat(published).containsExactly(new SharedSetting(KEY, "8", NOON + 6, "ada at a"));
  }

  @Test
  void refusedAndLocalChangesAreNotPublished() {
    execute("set --all-nodes TCP::MaxConnections none");
    execute("set TCP::MaxConnections 8");

    assertThat(published).isEmpty();
  }

  /** Fails if the change that arrives last wins. */
  @Test
  void laterChangeWinsInWhateverOrderTheyArrive() {
    receive(change(7, 20));
    receive(change(6, 10));
    assertThat(connections()).isEqualTo(7);

    receive(change(8, 21));
    assertThat(connections()).isEqualTo(8);
  }

  @Test
  void ofTwoChangesWithTheSameTimeTheOneOfTheClusterWins() {
    receive(change(7, 20));
    receive(change(8, 20));

    assertThat(connections()).isEqualTo(8);
  }

  /** Fails if a change is applied again each time the facts arrive. */
  @Test
  void laterLocalChangeSurvivesARestart() {
    receive(change(7, 20));
    execute("set TCP::MaxConnections 9");
    receive(change(7, 20));
    assertThat(connections()).isEqualTo(9);

    start();
    receive(change(7, 20));
    assertThat(connections()).isEqualTo(9);
  }

  @Test
  void changeForAllNodesIsPublishedAgainAfterARestart() {
    execute("set --all-nodes TCP::MaxConnections 8");

    start();

    assertThat(published).containsExactly(new SharedSetting(KEY, "8", NOON, "ada at a"));
    assertThat(connections()).isEqualTo(8);
  }

  /** Fails if modules that register late are ignored. */
  @Test
  void changeIsAppliedToAModuleThatRegistersLater() {
    modules = Configurators.inMemory();
    shared = new SharedSettings(modules, Optional.empty());
    receive(change(7, 20));

    modules.register(Sample.module(live));

    assertThat(connections()).isEqualTo(7);
  }

  @Test
  void sharedValueThatThisNodeDoesNotAllowChangesNothing() {
    receive(new SharedSetting(KEY, "many", 20, "bob at b"));
    receive(new SharedSetting("no name at all", "1", 20, "bob at b"));
    assertThat(connections()).isEqualTo(Sample.FIRST.connections());

    receive(change(7, 21));
    assertThat(connections()).isEqualTo(7);
  }

  @Test
  void damagedFileOfSharedSettingsIsIgnored() throws IOException {
    Files.writeString(directory.resolve(SharedSettings.FILE), "\0\tx\n" + KEY + "\t1\n");

    start();
    receive(change(7, 20));

    assertThat(connections()).isEqualTo(7);
  }

  @Test
  void historyNamesTheUserWhoChangedASettingForAllNodes() {
    receive(change(7, 20));

    assertThat(modules.history(1).getFirst().text())
        .endsWith("bob at b for all nodes TCP::MaxConnections: 100 -> 7");
  }
}
