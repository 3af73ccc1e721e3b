package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Captured.Token;
import com.acme.Models.Box;
import io.cusinart.core.serialization.ComputationCopies.Lease;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ComputationCopiesTest {

  private static final int MIB = 1 << 20;
  private static final List<String> WORDS =
      IntStream.range(0, 10_000).mapToObj(n -> "word " + n).toList();

  private final UserObjectCodec codec =
      Codecs.create(Codecs.MAX_DEPTH, 8 * MIB).forLoader(getClass().getClassLoader());
  private final CopyTemplates templates = new CopyTemplates(codec);
  private final CopyBudget budget = new CopyBudget(5 * MIB);

  private static final class Attempt implements ComputationCopies.Borrower {
    final CompletableFuture<Long> waitsFor = new CompletableFuture<>();
    volatile boolean abandoned;

    @Override
    public boolean isAbandoned() {
      return abandoned;
    }

    @Override
    public void onShortage(String computation, long copyBytes) {
      waitsFor.complete(copyBytes);
    }
  }

  private ComputationCopies copiesOf(Object value) {
    return new ComputationCopies(
        codec, templates, budget, codec.pack(value), true, UnaryOperator.identity());
  }

  private List<?> copyOf(ComputationCopies copies) {
    return (List<?>) copies.newCopy();
  }

  private static Lease leaseAtOnce(ComputationCopies copies) {
    var attempt = new Attempt();
    Lease lease = copies.tryLease(attempt).orElseThrow();
    assertThat(attempt.waitsFor).isNotDone();
    return lease;
  }

  /** Returns the lease of an attempt that finds no room, and waits. */
  private static FutureTask<Lease> leaseLater(ComputationCopies copies) {
    var attempt = new Attempt();
    assertThat(copies.tryLease(attempt)).isEmpty();
    var lease = new FutureTask<>(() -> copies.awaitLease(attempt));
    Thread.ofVirtual().start(lease);
    assertThat(attempt.waitsFor.join()).isPositive();
    assertThat(lease).isNotDone();
    return lease;
  }

  @Test
  void onlyAnIntactCopyIsUsedAgain() {
    ComputationCopies copies = copiesOf(new int[2_000]);
    Lease first = leaseAtOnce(copies);
    var used = (int[]) first.take();
    used[0] = 1;
    first.close(used);

    Lease second = leaseAtOnce(copies);
    assertThat(second.take()).isSameAs(used);
    second.close(null);

    assertThat((int[]) leaseAtOnce(copies).take()).containsOnly(0);
    assertThat((int[]) codec.decode(copies.encoded())).containsOnly(0);
  }

  @Test
  void attemptWaitsUntilTheBudgetHasRoom() throws Exception {
    ComputationCopies copies = copiesOf(new byte[2 * MIB]);
    Lease first = leaseAtOnce(copies);
    var _ = leaseAtOnce(copies);
    FutureTask<Lease> third = leaseLater(copies);

    first.close(null);

    assertThat((byte[]) third.get().take()).hasSize(2 * MIB);
  }

  @Test
  void virtualThreadLearnsTheSizeOfACopyToo() throws Exception {
    var created = new FutureTask<>(() -> copiesOf(new byte[2 * MIB]));
    Thread.ofVirtual().start(created);

    assertThat(leaseAtOnce(created.get()).take()).isNotSameAs(leaseAtOnce(created.get()).take());
  }

  @Test
  void otherJobsGetOneLargeCopyOrManySmallOnesWhenTheBudgetIsUsedUp() throws Exception {
    var _ = leaseAtOnce(copiesOf(new byte[6 * MIB]));
    ComputationCopies large = copiesOf(new byte[MIB]);
    ComputationCopies small = copiesOf(new byte[2_000]);

    for (int i = 0; i < 10; i++) {
      var _ = leaseAtOnce(small);
    }
    Lease only = leaseAtOnce(large);
    FutureTask<Lease> next = leaseLater(large);
    only.close(null);
    assertThat(next.get().take()).isInstanceOf(byte[].class);
  }

  @Test
  void abandonedAttemptKeepsItsCopyButBlocksNoOther() throws Exception {
    ComputationCopies copies = copiesOf(new byte[6 * MIB]);
    var stuck = new Attempt();
    Object kept = copies.tryLease(stuck).orElseThrow().take();
    FutureTask<Lease> next = leaseLater(copies);

    stuck.abandoned = true;

    assertThat(next.get().take()).isNotSameAs(kept);
  }

  @Test
  void interruptEndsAWait() {
    ComputationCopies copies = copiesOf(new byte[6 * MIB]);
    Lease first = leaseAtOnce(copies);

    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> copies.awaitLease(new Attempt()))
        .isInstanceOf(InterruptedException.class);

    first.close(null);
    var _ = leaseAtOnce(copies);
  }

  @Test
  void immutableValueNeedsNoRoom() {
    ComputationCopies copies = copiesOf(List.of("x".repeat(6 * MIB), new Token("key")));

    assertThat(leaseAtOnce(copies).take()).isSameAs(leaseAtOnce(copies).take());
  }

  @Test
  void mutablePartsAreCopiedBesideAnImmutableTable() {
    var calls = new int[1];
    List<Object> parts =
        List.of(
            calls,
            new ArrayList<>(),
            new Random(1),
            new Object(),
            new Box("box", 1),
            List.of(List.of(calls)),
            Collections.unmodifiableList(new ArrayList<>(List.of(calls))),
            (IntSupplier & Serializable) () -> calls[0]++);
    for (Object part : parts) {
      ComputationCopies copies = copiesOf(List.of(WORDS, part));
      List<?> one = copyOf(copies);
      List<?> other = copyOf(copies);

      assertThat(one.getFirst()).isEqualTo(WORDS).isSameAs(other.getFirst());
      assertThat(one.getLast()).isNotSameAs(other.getLast());
    }
  }

  @Test
  void copyKeepsTheIdentitiesOfAGraph() {
    var key = new Token("key");
    var counts = new int[1];
    ComputationCopies copies =
        copiesOf(List.of(Map.of(key, WORDS), new ArrayList<>(List.of(key)), counts, counts));

    List<?> copy = copyOf(copies);

    assertThat(copy.getFirst()).isSameAs(copyOf(copies).getFirst());
    assertThat(((Map<?, ?>) copy.get(0)).get(((List<?>) copy.get(1)).getFirst())).isEqualTo(WORDS);
    assertThat(copy.get(2)).isSameAs(copy.get(3));
  }

  @Test
  void viewIsSharedUnlessItsCollectionCanBeReached() {
    var words = new ArrayList<>(WORDS);
    List<String> view = Collections.unmodifiableList(words);
    ComputationCopies closed = copiesOf(List.of(new Box("box", 1), view));
    ComputationCopies open = copiesOf(List.of(new Box("box", words), view));

    assertThat(copyOf(closed).getLast()).isSameAs(copyOf(closed).getLast());
    List<?> changed = copyOf(open);
    ((List<?>) Objects.requireNonNull(((Box) changed.getFirst()).content)).clear();
    assertThat((List<?>) changed.getLast()).isEmpty();
    assertThat(copyOf(open).getLast()).isEqualTo(WORDS);
  }

  @Test
  void sessionThatHasWrittenAGraphReadsTheNextOne() {
    var table = new HashMap<String, Integer>();
    WORDS.forEach(word -> table.put(word, word.length()));

    for (int job = 0; job < 3; job++) {
      ComputationCopies copies = copiesOf(List.of(Map.copyOf(table), new Box("box", job)));
      assertThat(copyOf(copies).getFirst()).isEqualTo(table).isSameAs(copyOf(copies).getFirst());
    }
  }
}
