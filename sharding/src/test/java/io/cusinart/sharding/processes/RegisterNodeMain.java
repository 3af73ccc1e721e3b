package io.cusinart.sharding.processes;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.sharding.replication.Registers;
import io.cusinart.sharding.replication.ShardHistory;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A node with {@link Registers} and clients of its own, which go on when it is cut off: {@code NAME
 * PORT SEED...}. Prints {@code op NANOS REGISTER EVENT TEXT} before and after each operation; on
 * Linux, all processes share that clock.
 */
final class RegisterNodeMain {

  static final String UP = "registers are open";
  static final int REGISTERS = 16;

  /** System property with the size of further, unrecorded writes that fill the disk. */
  static final String BALLAST = "ballast.bytes";

  private static final Duration PAUSE = Duration.ofMillis(150);

  private final RaftShards shards;
  private final Scheduler scheduler;
  private final Random random;

  private RegisterNodeMain(KernelServices node, long seed) {
    var settings =
        ShardSettings.DEFAULT
            .withSpace(new HashSpace(6, 3))
            .withTimeout(Duration.ofSeconds(3))
            .withSnapshotBytes(30_000);
    this.shards = RaftShards.open(node, "test", settings, Registers::new);
    this.scheduler = node.scheduler();
    this.random = new Random(seed);
  }

  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(args[0])
                .withPort(Integer.parseInt(args[1]))
                .withSeeds(List.of(args).subList(2, args.length)));
    var clients = new RegisterNodeMain(node.services(), args[0].hashCode());
    System.out.println(UP);
    IntStream.range(0, REGISTERS).forEach(each -> clients.runOperation("r" + each));
    if (Integer.getInteger(BALLAST, 0) > 0) {
      clients.writeBallast("write " + "x".repeat(Integer.getInteger(BALLAST, 0)));
    }
    node.whenEnded().toCompletableFuture().join();
  }

  private void runOperation(String register) {
    String text = Long.toString(System.nanoTime(), Character.MAX_RADIX) + ",";
    int kind = random.nextInt(10);
    String request = kind < 5 ? "read" : (kind < 9 ? "append " : "write ") + text;
    print(register, "invoke", request);
    var _ =
        ShardHistory.send(shards, register, request)
            .whenComplete((reply, failed) -> {
              if (failed == null) {
                print(register, "ok", Registers.text(reply));
              } else {
                print(
                    register,
                    PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable
                        ? "refused"
                        : "unknown",
                    failed.toString());
              }
              var _ = scheduler.after(PAUSE, () -> runOperation(register));
            });
  }

  private void writeBallast(String request) {
    var _ =
        ShardHistory.send(shards, "ballast", request)
            .whenComplete(
                (_, _) -> scheduler.after(Duration.ofMillis(40), () -> writeBallast(request)));
  }

  private static void print(String register, String event, String text) {
    System.out.println(
        String.join(" ", "op", Long.toString(System.nanoTime()), register, event, text));
  }
}
