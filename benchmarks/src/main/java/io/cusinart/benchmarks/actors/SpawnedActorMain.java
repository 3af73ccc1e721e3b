package io.cusinart.benchmarks.actors;

import io.cusinart.api.Stages;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.benchmarks.actors.ActorDriver.Workload;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;

/** A spawned actor: {@code PORT} is its worker, and {@code PORT TURNS} the client that calls it. */
final class SpawnedActorMain {

  private static final class Receiver {
    private long lines;

    void receive(ActorLoad.Line line) {
      // After a lost line, the count stays behind, and the turn fails.
      if (line.number() == lines + 1) {
        lines++;
      }
    }
  }

  private final ActorHandle<Receiver> actor;
  private long sent;

  private SpawnedActorMain(ActorHandle<Receiver> actor) {
    this.actor = actor;
  }

  private long runTurn(Workload workload) {
    var ping = new ActorLoad.Ping(1, ActorLoad.TEXT);
    ActorHandle.Call<Receiver, ActorLoad.Pong> echo =
        _ -> new ActorLoad.Pong(ping.number(), ping.text());
    return switch (workload) {
      case ROUND_TRIP -> ActorDriver.repeat(() -> actor.call(echo));
      case ASK -> ActorDriver.repeat(() -> Stages.join(actor.ask(echo)));
      case ONE_WAY -> tellRepeatedly();
    };
  }

  private long tellRepeatedly() {
    Queue<CompletionStage<Long>> confirmations = new ArrayDeque<>();
    long batches =
        ActorDriver.repeat(() -> {
          if (confirmations.size() == ActorLoad.BATCHES_IN_FLIGHT) {
            var _ = Stages.join(confirmations.remove());
          }
          for (int i = 0; i < ActorLoad.BATCH; i++) {
            var line = new ActorLoad.Line(++sent, ActorLoad.TEXT);
            actor.tell(receiver -> receiver.receive(line));
          }
          confirmations.add(actor.ask(receiver -> receiver.lines));
        });
    long received = actor.call(receiver -> receiver.lines);
    if (received != sent) {
      throw new IllegalStateException("%s of %s lines have arrived".formatted(received, sent));
    }
    return batches * ActorLoad.BATCH;
  }

  /** Starts the worker or the client. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    String address = MemberAddress.HOST + ":" + args[0];
    if (args.length == 1) {
      var _ =
          Cusinart.start(
              NodeSettings.defaults()
                  .withName("partner")
                  .withPort(Integer.parseInt(args[0]))
                  .withSeeds(List.of(address)));
      System.out.println(ActorDriver.READY);
      return;
    }
    var driver =
        new SpawnedActorMain(Cusinart.connect(address).engine().spawn(_ -> new Receiver()));
    ActorDriver.runTurns(Integer.parseInt(args[1]), driver::runTurn);
    Runtime.getRuntime().halt(0);
  }
}
