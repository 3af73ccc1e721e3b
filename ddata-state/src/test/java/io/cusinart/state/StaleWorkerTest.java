package io.cusinart.state;

import static io.cusinart.state.SimulatedWorkers.MAJORITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.TestSeed;
import io.cusinart.state.crdt.EncodedValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests calls at a majority on the one worker that has missed the earlier writes. */
@Tag("cluster")
@Timeout(120)
final class StaleWorkerTest {

  private static final int STALE = 2;

  @AutoClose private static final LocalCluster HOST = Cusinart.local(1);

  @RegisterExtension private final SimulatedWorkers workers;
  private final StateManager stale;

  StaleWorkerTest(@TempDir Path folder) {
    workers = new SimulatedWorkers(HOST.nodes().getFirst(), folder, new Random(TestSeed.get()));
    stale = workers.at(STALE);
  }

  private void missed(Consumer<StateManager> writes) {
    workers.isolate(STALE);
    writes.accept(workers.at(0));
    workers.isolate(-1);
  }

  @Test
  void removalTakesEffectAtOnceAndSparesLaterWritesOfItsNode() {
    missed(state -> {
      state.orSet("set").at(MAJORITY).blocking().update(_ -> Set.of("again", "missed"));
      state.pnCounter("count").at(MAJORITY).blocking().increment(100);
    });
    var set = stale.orSet("set").at(MAJORITY);
    set.blocking().add("known");

    List.of("again", "missed", "known").forEach(set::remove);
    set.add("again");
    stale.delete("count", MAJORITY);
    stale.pnCounter("count").at(MAJORITY).increment(5);
    assertThat(stale.orSet("set").blocking().get()).containsExactly("again");
    workers.settle();

    assertThat(workers.at(0).orSet("set").at(MAJORITY).blocking().get()).containsExactly("again");
    assertThat(workers.at(0).pnCounter("count").at(MAJORITY).blocking().get()).isEqualTo(5);
  }

  @Test
  void removalAlsoRemovesWhatALocalWriteHasReplaced() {
    var map = workers.at(0).orMap("map");
    map.blocking().put("key", "first");
    workers.replicas.converge();
    map.blocking().put("key", "second");

    map.at(MAJORITY).blocking().remove("key");
    workers.isolate(0);

    assertThat(stale.orMap("map").at(MAJORITY).blocking().get()).isEmpty();
  }

  @Test
  void updateThatRemovesAValueAlsoRemovesWhatThatHasReplaced() {
    var register = workers.at(0).lwwRegister("register");
    register.blocking().set("first");
    workers.replicas.converge();
    register.blocking().set("second");

    register.at(MAJORITY).blocking().update(_ -> Optional.empty());
    workers.isolate(0);

    assertThat(stale.lwwRegister("register").at(MAJORITY).blocking().get()).isEmpty();
  }

  @Test
  void removalsOfValuesThatHaveLeftTheirHomeCoverTheOldValues() {
    var map = workers.at(0).<Integer, String>orMap("map").at(MAJORITY).blocking();
    IntStream.range(0, 30).forEach(key -> map.put(key, "o".repeat(10_000)));
    workers.replicas.converge();
    List<Runnable> removals =
        List.of(
            () -> map.remove(0),
            () ->
                map.update(all -> {
                  var rest = new HashMap<>(all);
                  rest.remove(1);
                  return rest;
                }));

    for (int key = 0; key < removals.size(); key++) {
      workers.isolate(-1);
      map.put(key, "n".repeat(11_000));
      removals.get(key).run();
      workers.isolate(0);

      assertThat(stale.orMap("map").at(MAJORITY).blocking().get(key).isPresent())
          .as("key %s", key)
          .isFalse();
    }
  }

  @Test
  void removalWhoseFetchFailsIsIndeterminate() {
    CompletionStage<Void> removed = stale.orSet("set").at(MAJORITY).remove("x");
    workers.isolate(STALE);

    assertThatThrownBy(() -> Stages.join(removed)).isInstanceOf(RuntimeFailure.Indeterminate.class);
  }

  @Test
  void onlyABlockingUpdateReadsFirst() {
    missed(state -> state.pnCounter("apples").at(MAJORITY).blocking().increment(100));
    var apples = stale.pnCounter("apples").at(MAJORITY);
    var seen = new ArrayList<Long>();
    Thread caller = Thread.currentThread();
    UnaryOperator<Long> takeOne =
        count -> {
          assertThat(Thread.currentThread()).isSameAs(caller);
          seen.add(count);
          return count - 1;
        };

    apples.update(takeOne);
    apples.blocking().update(takeOne);

    assertThat(seen).containsExactly(0L, 99L);
  }

  @Test
  void asynchronousSetKeepsAnUnseenVersionAndTheHistoryListsTheLoser() {
    ConflictResolver<Integer> highest = ConflictResolver.merging(Math::max);
    missed(state -> state.versioned("bid", highest).at(MAJORITY).blocking().set(7));
    var bid = stale.versioned("bid", highest).at(MAJORITY);

    Stages.join(bid.set(5));

    assertThat(bid.blocking().get()).contains(7);
    assertThat(bid.blocking().history().getFirst().lost()).anyMatch(each -> each.value() == 5);
  }

  @Test
  void setReplacesAnUnreadableVersionAndKeepsAConcurrentOne() {
    workers
        .contextOf(0, "note", StateKind.VERSIONED, StateOptions.DEFAULT)
        .set(new EncodedValue(new byte[] {-1}));
    var note = stale.<String>versioned("note", ConflictResolver.keepAll()).blocking();
    note.set("kept");
    workers.replicas.converge();

    note.set("new");

    assertThat(note.versions()).extracting("value").containsExactlyInAnyOrder("kept", "new");
  }

  @Test
  void deletionConfirmsAnEarlierLocalOneOfASpreadSet() {
    var set = stale.orSet("set");
    set.blocking().update(_ -> Set.copyOf(IntStream.range(0, 6_000).boxed().toList()));
    workers.replicas.converge();
    workers.isolate(0);

    set.blocking().delete();
    set.at(MAJORITY).blocking().delete();

    assertThat(workers.at(1).orSet("set").blocking().size()).isZero();
  }

  @Test
  void deletionReportsANameThatOnlyOthersHad() {
    missed(state -> state.flag("open").at(MAJORITY).blocking().enable());

    assertThat(Stages.join(stale.delete("open", MAJORITY)).map(StateEntry::kind))
        .contains(StateKind.FLAG);
  }

  @Test
  void nameThatOthersDeletedTakesAnotherKindAndDurability() {
    stale.pnCounter("name").at(MAJORITY).blocking().increment(1);
    missed(state -> Stages.join(state.delete("name", MAJORITY)));
    var flag = stale.with(StateOptions.DEFAULT.onDisk()).flag("name").at(MAJORITY).blocking();

    flag.enable();

    assertThat(flag.get()).isTrue();
  }

  @Test
  void elementIsFoundAlthoughTheMarkOfItsCollectionHasReachedNoOtherWorker() {
    missed(state -> {
      state
          .orSet("set")
          .blocking()
          .update(_ -> Set.copyOf(IntStream.range(0, 6_000).boxed().toList()));
      state.orSet("set").at(MAJORITY).blocking().add("safe");
    });
    workers.isolate(0);

    assertThat(stale.orSet("set").at(MAJORITY).blocking().get()).contains("safe");
  }

  @Test
  void updateOfALocallyDeletedNameConfirmsThatItIsEmpty() {
    var register = workers.at(0).lwwRegister("register");
    register.blocking().set("first");
    workers.replicas.converge();
    workers.at(0).delete("register", Consistency.local());

    register.at(MAJORITY).blocking().update(_ -> Optional.empty());

    workers.isolate(0);
    assertThat(stale.lwwRegister("register").at(MAJORITY).blocking().get()).isEmpty();
  }

  @Test
  void updateWithoutChangesConfirmsThePartsThatARemovalHasEmptied() {
    var map = workers.at(0).<Integer, String>orMap("map");
    for (int key = 0; key < 40; key++) {
      map.blocking().put(key, "x".repeat(10_000));
    }
    workers.replicas.converge();
    map.blocking().remove(39);

    map.at(MAJORITY).blocking().update(entries -> entries);

    workers.isolate(0);
    assertThat(stale.orMap("map").at(MAJORITY).blocking().get().keySet()).hasSize(39);
  }
}
