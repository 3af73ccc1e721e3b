package io.cusinart.benchmarks.actors;

import io.cusinart.benchmarks.actors.ActorLoad.Message;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.Cusinart;
import io.cusinart.core.actors.PeerActor;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node with a peer actor: {@code PORT} answers, and {@code PORT TURNS} drives that node. */
final class CusinartActorMain extends PeerActor<Message> {

  private final ActorLoad load = new ActorLoad();
  private final CompletableFuture<PeerId> partner = new CompletableFuture<>();

  private CusinartActorMain() {
    super("bench", Message.class);
  }

  @Override
  protected void onPeerUp(PeerId peer) {
    if (!peer.equals(self())) {
      partner.complete(peer);
    }
  }

  @Override
  protected void receive(PeerId from, Message message) {
    if (message instanceof ActorLoad.CusinartAsk request) {
      reply(request.replyTo(), new ActorLoad.Pong(0, request.text()));
    } else {
      load.onMessage(message, next -> tell(partner.resultNow(), next));
    }
  }

  private CompletionStage<ActorLoad.Pong> askPartner() {
    return ask(
        partner.resultNow(),
        replyTo -> new ActorLoad.CusinartAsk(ActorLoad.TEXT, replyTo),
        ActorDriver.TIMEOUT);
  }

  /** Starts the node. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    boolean drives = args.length > 1;
    NodeSettings settings =
        NodeSettings.defaults()
            .withName(drives ? "driver" : "partner")
            .withPort(drives ? 0 : Integer.parseInt(args[0]))
            .withSeeds(List.of(MemberAddress.HOST + ":" + args[0]));
    var actor = new CusinartActorMain();
    actor.start(Cusinart.start(settings).services());
    System.out.println(ActorDriver.READY);
    if (drives) {
      var _ = actor.partner.join();
      new ActorDriver(actor.load, message -> actor.tell(actor.self(), message), actor::askPartner)
          .run(Integer.parseInt(args[1]));
      Runtime.getRuntime().halt(0);
    }
  }
}
