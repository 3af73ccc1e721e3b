package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.testkit.services.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The code of the guide to services; its regions stand there word for word. */
class ServiceGuideTest {

  // tag::board
  record Status(String text) {}

  /** The latest status of every other node. */
  static final class StatusBoard implements PeerHandler<Status, Status> {

    private static final PeerProtocol<Status, Status> PROTOCOL =
        PeerProtocol.of("status", RecordCodec.of(Status.class), RecordCodec.of(Status.class));

    private final Map<NodeId, Status> latest = new ConcurrentHashMap<>();
    private final KernelServices node;
    private final PeerClient<Status, Status> others;
    private volatile Status mine = new Status("new here");

    StatusBoard(KernelServices node) {
      this.node = node;
      this.others = node.peers().register(PROTOCOL, this);
      node.membership().onChange(_ -> tellAll());
    }

    void set(String text) {
      mine = new Status(text);
      tellAll();
    }

    private void tellAll() {
      node.membership().now().others().forEach(peer -> others.send(peer, mine));
    }

    @Override
    public void onConnected(PeerId to) {
      others.send(to, mine); // what was sent before may be lost
    }

    @Override
    public void onMessages(PeerId from, List<Status> messages) {
      latest.put(from.id(), messages.getLast());
    }

    @Override
    public CompletionStage<Status> onRequest(PeerId from, Status request) {
      return CompletableFuture.completedStage(mine);
    }
  }

  // end::board

  @Test
  void allBoardsAreRightAfterConnectionsWereLost() {
    for (long seed = 1; seed <= 100; seed++) {
      var cluster = new SimulatedCluster(3, seed);
      List<StatusBoard> boards =
          cluster.nodes().stream().map(each -> new StatusBoard(each.services())).toList();
      for (int i = 0; i < 50; i++) {
        boards.get(cluster.random().nextInt(3)).set("status " + i);
        cluster.advance(Duration.ofMillis(cluster.random().nextInt(100)));
        cluster.disconnect(cluster.node(1), cluster.node(2 + i % 2));
      }
      cluster.advance(Duration.ofSeconds(5));

      assertThat(boards.get(1).latest)
          .as("seed %d: %s", seed, String.join("\n", cluster.history()))
          .containsEntry(cluster.node(1).id(), boards.get(0).mine)
          .containsEntry(cluster.node(3).id(), boards.get(2).mine);
    }
  }

  @Test
  void failureOfCallTellsWhatToDoNext() {
    var cluster = new SimulatedCluster(2, 1);
    var _ = new StatusBoard(cluster.node(2).services());
    PeerClient<Status, Status> others = new StatusBoard(cluster.node(1).services()).others;
    PeerId peer = cluster.node(2).peer();
    var done = new ArrayList<String>();

    // tag::failures
    others
        .call(peer, new Status("how are you?"), Duration.ofSeconds(1))
        .whenComplete((reply, failure) -> {
          switch (failure) {
            case null -> done.add(reply.text());
            case RuntimeFailure.Unavailable _ -> done.add("not carried out: try again later");
            case RuntimeFailure.Indeterminate _ -> done.add("perhaps carried out: find out first");
            default -> done.add("it will never succeed: " + failure.getMessage());
          }
        });
    // end::failures

    cluster.advance(Duration.ofSeconds(1));
    assertThat(done).containsExactly("new here");
  }

  @Test
  void timersRunInTheTimeOfTheNode() {
    var cluster = new SimulatedCluster(2, 1);
    KernelServices node = cluster.node(1).services();
    var board = new StatusBoard(node);

    // tag::time
    Registration timer = node.scheduler().after(Duration.ofMinutes(10), () -> board.set("away"));
    // end::time

    cluster.advance(Duration.ofMinutes(11));
    assertThat(board.mine.text()).isEqualTo("away");
    timer.close();
  }

  @Test
  void syncedEntriesAreStillThereAfterRestart() {
    var cluster = new SimulatedCluster(1, 1);
    KernelServices node = cluster.node(1).services();
    var confirmed = new ArrayList<Long>();

    // tag::files
    AppendLog orders = node.storage("shop").orElseThrow().log("orders");
    long position = orders.append("two cups of tea".getBytes(StandardCharsets.UTF_8));
    orders.sync(failure -> {
      if (failure.isEmpty()) {
        confirmed.add(position); // it is on the disk, with everything before it
      }
    });
    // end::files

    cluster.advance(Duration.ofSeconds(1));
    cluster.node(1).kill();
    AppendLog after = cluster.node(1).start().storage("shop").orElseThrow().log("orders");
    assertThat(confirmed).containsExactly(1L);
    assertThat(after.read(1, 1).getFirst()).asString().isEqualTo("two cups of tea");
  }

  // tag::commands
  /** Lets tools ask for the board: {@code show}. */
  record BoardCommands(StatusBoard board) implements Admin.Handler {

    @Override
    public boolean changes(String verb) {
      return false; // so the role observe is enough
    }

    @Override
    public CompletionStage<String> handle(Admin.Command command) {
      return switch (command.verb()) {
        case "show" -> CompletableFuture.completedStage("{\"known\":" + board.latest.size() + "}");
        default -> throw new RuntimeFailure.Invalid("the only command of [status] is show");
      };
    }
  }

  // end::commands

  @Test
  void toolsCanAskTheService() {
    var cluster = new SimulatedCluster(3, 1);
    cluster
        .nodes()
        .forEach(each -> {
          KernelServices node = each.services();
          // tag::register
          node.admin().register("status", new BoardCommands(new StatusBoard(node)));
          // end::register
        });
    cluster.advance(Duration.ofSeconds(1));

    assertThat(cluster.await(cluster.node(1).command("status", "show", "{}")))
        .isEqualTo("{\"known\":2}");
  }
}
