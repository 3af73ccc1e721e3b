package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.TestSeed;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests sets and maps that outgrow the bucket of their name. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class LargeCollectionTest {

  private static final int MANY = 6_000;

  @AutoClose private static final LocalCluster HOST = Cusinart.local(1);

  record Page(int id) {}

  private final SimulatedWorkers workers;
  private final ORSet.Blocking<Page> pages;

  LargeCollectionTest(@TempDir Path folder) {
    workers = new SimulatedWorkers(HOST.nodes().getFirst(), folder, new Random(TestSeed.get()));
    pages = pagesAt(0);
  }

  private ORSet.Blocking<Page> pagesAt(int node) {
    return workers.at(node).<Page>orSet("pages").blocking();
  }

  private WorkerHandleContext context() {
    return workers.contextOf(0, "pages", StateKind.OR_SET, StateOptions.DEFAULT);
  }

  private void fill() {
    IntStream.range(0, MANY).mapToObj(Page::new).forEach(pages::add);
  }

  @Test
  void workerWithoutTheClassesComparesNoOtherElement() {
    fill();
    ElementKey absent = ElementKey.of(context().values(), new Page(-1));

    assertThat(
            Stages.join(context().find(new ElementKey(absent.encoded(), absent.tag(), _ -> true))))
        .isEmpty();
    assertThat(Stages.join(context().countByTags()).undecided()).as("the sample").hasSize(1);
  }

  /**
   * Stores the pages as another version of their class would, which changes some bits of each tag.
   */
  private void fillAsOtherVersion(long changedBits) {
    WorkerHandleContext context = context();
    for (int i = 0; i < MANY; i++) {
      ElementKey key = ElementKey.of(context.values(), new Page(i));
      context.put(
          new ElementKey(key.encoded(), key.tag() ^ changedBits, _ -> false), EncodedValue.EMPTY);
    }
  }

  @Test
  void editThatKeepsTheHashesCostsFewComparisons() {
    fillAsOtherVersion(ElementTag.of(0, 1));
    ElementKey key = ElementKey.of(context().values(), new Page(-1));
    var compared = new ArrayList<EncodedValue>();
    var counting = key.withComparison(each -> compared.add(each) && key.matches(each));

    assertThat(Stages.join(context().find(counting))).isEmpty();
    assertThat(compared).hasSizeLessThan(10);
  }

  @Test
  void editThatChangesTheHashesIsReported() {
    fillAsOtherVersion(ElementTag.of(-1, 1));
    var last = new Page(MANY - 1);

    assertThatThrownBy(() -> pages.contains(last)).hasMessageContaining("copy the result of get()");
    assertThatThrownBy(() -> pages.remove(last)).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(pages.get()).hasSize(MANY);
  }

  @Test
  void elementThatSurvivesADeletionKeepsItsNameInUse() {
    fill();
    workers.replicas.converge();

    pages.delete();
    pagesAt(1).add(new Page(-1));
    workers.replicas.converge();

    assertThat(pages.get()).containsExactly(new Page(-1));
    assertThat(workers.at(0).entries()).extracting(StateEntry::name).containsExactly("pages");
    pages.delete();
    workers.replicas.get(0).forEach((_, bucket) -> assertThat(bucket.size()).isZero());
    assertThat(context().isSpread()).isFalse();
  }

  @Test
  void valueThatOutgrowsItsHomeWinsWithinTheSameMillisecond() {
    var map = workers.at(0).<Integer, String>orMap("map").blocking();
    String large = "x".repeat(15_000);
    for (String value : List.of("", large, "small")) {
      IntStream.range(0, 100).forEach(key -> map.put(key, value));

      assertThat(map.size()).isEqualTo(100);
      assertThat(map.get().values().stream().map(String::length)).containsOnly(value.length());
    }
  }

  @Test
  void refusedUpdateChangesNoBucket() {
    fill();
    var tooMuch = new HashSet<Object>(Set.of(new Page(-1)));
    IntStream.range(0, 100).forEach(i -> tooMuch.add(new byte[15_000 + i]));

    assertThatThrownBy(() -> workers.at(0).orSet("pages").blocking().update(_ -> tooMuch))
        .isInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(pages.size()).isEqualTo(MANY);
  }

  @Test
  void updatesOfOneNodeExcludeEachOther() {
    fill();
    Runnable addNext =
        () ->
            pages.update(before -> {
              var after = new HashSet<>(before);
              after.add(new Page(before.size()));
              return after;
            });

    Stream.generate(() -> CompletableFuture.runAsync(addNext, Thread.ofPlatform()::start))
        .limit(8)
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(pages.size()).isEqualTo(MANY + 8);
  }

  @Test
  void subscriberSeesARemovalOutsideTheHome() {
    fill();
    workers.replicas.converge();
    var size = new AtomicLong();
    workers.at(1).orSet("pages").changes().subscribe(new SizeSubscriber(size));
    await().until(() -> size.get() == MANY);

    pages.remove(new Page(MANY - 1));
    workers.replicas.converge();

    await().until(() -> size.get() == MANY - 1);
  }

  @Test
  void durableNameGetsAllThatAnotherNodeWroteInMemory() {
    fill();
    var durable = workers.at(1).with(StateOptions.DEFAULT.onDisk()).<Page>orSet("pages").blocking();
    workers.withBlockingCalls(() -> durable.add(new Page(-1)));

    workers.replicas.converge();

    assertThat(durable.size()).isEqualTo(MANY + 1);
  }

  @Test
  void firstCallAfterARestartSeesAllDurableElements(@TempDir Path data) {
    Set<Integer> all = Set.copyOf(IntStream.range(0, MANY).boxed().toList());
    for (int expected : List.of(0, MANY)) {
      try (var node =
              Cusinart.start(NodeSettings.defaults().withPort(0).withData(data.toString()));
          var state = ReplicatedState.start(node)) {
        var set = state.with(StateOptions.DEFAULT.onDisk()).<Integer>orSet("kept").blocking();

        assertThat(set.size()).isEqualTo(expected);
        set.update(_ -> all);
      }
    }
  }

  private record SizeSubscriber(AtomicLong size) implements Flow.Subscriber<Set<Object>> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Set<Object> elements) {
      size.set(elements.size());
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onComplete() {}
  }
}
