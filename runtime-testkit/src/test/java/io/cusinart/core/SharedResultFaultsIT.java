package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.Parts;
import io.cusinart.api.Receipt;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests shared results while the processes of their workers die, hang, or are cut off. */
@Tag("long")
@Timeout(300)
final class SharedResultFaultsIT {

  private static final int LARGE = 20_000;
  private static final Options ONCE = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3)
          .withThinClient()
          .withSetting("cusinart.execution.cpu-threads", "1");

  private final ExecutionEngine engine = CLUSTER.engine();

  /** A result with the name of the worker that has computed it first. */
  private record Held(SharedResult<byte[]> result, String holder) {}

  private static byte[] noise(long seed, int bytes) {
    byte[] noise = new byte[bytes];
    new Random(seed).nextBytes(noise);
    return noise;
  }

  private Held share(int bytes) {
    SharedResult<byte[]> result = engine.submitShared((size, _) -> noise(1, size), bytes);
    return new Held(result, holderOf(result));
  }

  private static String holderOf(SharedResult<?> result) {
    return Stages.join(result.task().outcome()).receipt().attempts().stream()
        .filter(attempt -> attempt.end() == Receipt.End.COMPLETED)
        .findFirst()
        .orElseThrow()
        .node()
        .value();
  }

  private static String otherThan(String worker) {
    return CLUSTER.workers().stream()
        .filter(each -> !each.equals(worker))
        .findFirst()
        .orElseThrow();
  }

  private TaskHandle<Integer> hashOn(String worker, Shared<byte[]> input) {
    return engine.submit(
        (bytes, _) -> Arrays.hashCode(bytes.get()), input, ONCE.withTarget(Target.node(worker)));
  }

  private static void assertReadInOneAttempt(TaskHandle<Integer> reader, int bytes) {
    assertThat(reader.join()).isEqualTo(Arrays.hashCode(noise(1, bytes)));
    assertThat(Stages.join(reader.outcome()).receipt().attempts()).hasSize(1);
  }

  private static void replace(String worker) {
    CLUSTER.crash(worker);
    CLUSTER.awaitRemoved(worker);
    CLUSTER.restart(worker);
  }

  @AfterEach
  void allStoresBecomeEmpty() {
    CLUSTER.awaitMembers(3);
    CLUSTER.await(
        "empty stores",
        () ->
            engine
                .broadcast((_, task) -> task.service(BlockService.class).usage(), 0)
                .values()
                .stream()
                .map(usage -> Stages.join(usage))
                .allMatch(usage -> usage.memoryBytes() + usage.diskBytes() == 0));
  }

  @Test
  void aShuffleSurvivesAKillAndTheReturnOfTheName() {
    List<SharedResult<Parts<Long>>> mappers =
        engine.mapShared(
            (first, _) ->
                new Parts<>(
                    LongStream.range(first, first + 200_000).boxed(), 12, x -> (int) (x % 12)),
            LongStream.range(0, 12).map(i -> i * 200_000).boxed().toList(),
            JobOptions.DEFAULT);
    String victim = holderOf(mappers.getFirst());
    List<TaskHandle<Long>> reducers =
        IntStream.range(0, 12)
            .mapToObj(part -> mappers.stream().map(each -> each.<Long>part(part)).toList())
            .map(parts -> engine.submit((all, _) -> sumOf(all), parts))
            .toList();
    mappers.forEach(SharedResult::close);
    reducers.getFirst().join();

    replace(victim);

    assertThat(reducers.stream().mapToLong(TaskHandle::join).sum())
        .isEqualTo(LongStream.range(0, 2_400_000).sum());
  }

  private static long sumOf(List<Shared<Iterable<Long>>> parts) {
    return parts.stream()
        .flatMap(part -> StreamSupport.stream(part.get().spliterator(), false))
        .mapToLong(x -> x)
        .sum();
  }

  @Test
  void aHolderThatIsKilledDuringAFetchCostsNoAttempt() {
    Held held = share(20_000_000);
    String reader = otherThan(held.holder());
    CLUSTER.slow(reader, held.holder(), Duration.ofMillis(200));
    TaskHandle<Integer> task = hashOn(reader, held.result());
    held.result().close();
    Options beside = Options.DEFAULT.withTarget(Target.node(reader));
    long before = engine.submit(new Fetched(), 0, beside).join();
    CLUSTER.await("the fetch", () -> engine.submit(new Fetched(), 0, beside).join() > before);

    CLUSTER.crash(held.holder());
    CLUSTER.heal();

    assertReadInOneAttempt(task, 20_000_000);
    CLUSTER.awaitRemoved(held.holder());
    CLUSTER.restart(held.holder());
  }

  /** Returns the bytes that a worker has fetched, even while its cpu pool is busy. */
  record Fetched() implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer input, TaskContext task) {
      return task.service(BlockService.class).usage().fetchedBytes();
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @Test
  void aPausedHolderCostsNoAttempt() {
    Held held = share(LARGE);
    CLUSTER.pause(held.holder());

    assertReadInOneAttempt(hashOn(otherThan(held.holder()), held.result()), LARGE);
    CLUSTER.resume(held.holder());
    held.result().close();
  }

  @Test
  void aHolderThatIsCutOffFromOneReaderCostsNoAttempt() {
    Held held = share(LARGE);
    // Of the two ends of a bad link, the cluster may remove either, so the client is the reader.
    CLUSTER.cut(ProcessClusterExtension.CLIENT, held.holder());

    assertThat(held.result().get()).isEqualTo(noise(1, LARGE));
    CLUSTER.heal();
    held.result().close();
  }

  @Test
  void aChainOfTenThousandIsComputedAgainAfterAllWorkersWereReplaced() {
    SharedResult<Parts<Integer>> last = engine.submitShared((x, _) -> one(x), 0);
    for (int i = 0; i < 10_000; i++) {
      try (var previous = last) {
        last =
            engine.submitShared(
                (x, _) -> one(x.get().iterator().next() + 1), previous.<Integer>part(0));
      }
    }
    last.task().join();

    CLUSTER.workers().forEach(SharedResultFaultsIT::replace);

    assertThat(last.<Integer>part(0).get()).containsExactly(10_000);
    last.close();
  }

  private static Parts<Integer> one(int value) {
    return new Parts<>(Stream.of(value), 1, _ -> 0);
  }

  @Test
  @Timeout(1_200)
  void aTreeReductionOfTwentyThousandLeavesOfOneMebibyteDoesNotSpill() {
    try (SharedResult<byte[]> root = sumOf(0, 20_000)) {
      assertThat(valueOf(root)).isEqualTo(19_999L * 20_000 / 2);
    }
    assertThat(engine.broadcast((_, task) -> task.service(BlockService.class).usage(), 0).values())
        .allMatch(usage -> Stages.join(usage).spilledBytes() == 0);
  }

  private SharedResult<byte[]> sumOf(int from, int to) {
    if (to - from == 1) {
      return engine.submitShared((leaf, _) -> mebibyte(leaf), from);
    }
    try (var left = sumOf(from, (from + to) / 2);
        var right = sumOf((from + to) / 2, to)) {
      return engine.submitShared((other, _) -> mebibyte(valueOf(left) + valueOf(other)), right);
    }
  }

  private static byte[] mebibyte(long value) {
    return ByteBuffer.allocate(1 << 20).putLong(value).array();
  }

  private static long valueOf(Shared<byte[]> result) {
    return ByteBuffer.wrap(result.get()).getLong();
  }
}
