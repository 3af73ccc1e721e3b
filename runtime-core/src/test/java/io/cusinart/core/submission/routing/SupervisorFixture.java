package io.cusinart.core.submission.routing;

import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.submission.fallback.ArteryFallback;
import io.cusinart.core.submission.fallback.ChannelOffer;
import io.cusinart.core.submission.fallback.ChannelsOnly;
import io.cusinart.core.submission.fallback.ExecutorFallback;
import io.cusinart.core.submission.fallback.ExecutorRef;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.PekkoDispatcher;
import io.cusinart.core.transport.StreamManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The channel supervisor of a member, on the actor system of a test. It stops with the system. */
final class SupervisorFixture implements ExecutorFallback.Listener {

  static final long MAX_MESSAGE_BYTES = 1 << 20;

  private final ArteryFallback fallback;
  private final Mailbox<ChannelSupervisor.Command> supervisor;

  SupervisorFixture(
      ActorTestKit kit,
      StreamManager streams,
      NodeManager nodes,
      ActorRef<DeathWitness.Command> witness,
      ActorRef<SubmitterActor.Command> submitter,
      Consumer<List<Reply>> onReplies) {
    var created = new CompletableFuture<ArteryFallback>();
    kit.spawn(
        Behaviors.setup(context -> {
          created.complete(new ArteryFallback(context, nodes, witness));
          return Behaviors.empty();
        }));
    fallback = created.join();
    supervisor =
        ChannelSupervisor.start(
            new PekkoDispatcher(kit.system()),
            new ChannelSupervisor.Dependencies(
                new SubmitterActor.ChannelParts(streams, MAX_MESSAGE_BYTES),
                nodes,
                fallback,
                submitter::tell,
                onReplies,
                () -> true,
                0,
                _ -> 0));
    fallback.setListener(this);
  }

  void openChannel(long incarnation, ActorRef<TaskExecutor.Command> executor) {
    supervisor.tell(new ChannelSupervisor.OpenChannel(incarnation, fallback.refTo(executor)));
  }

  void closeChannel(long incarnation) {
    supervisor.tell(new ChannelSupervisor.CloseChannel(incarnation));
  }

  /** Makes the supervisor throw an exception. */
  void crash() {
    supervisor.tell(
        new ChannelSupervisor.OpenChannel(
            0,
            new ChannelsOnly(0).find(0).orElseThrow(),
            Optional.of(() -> {
              throw new IllegalStateException("thrown by the test");
            })));
  }

  @Override
  public void onOffer(ChannelOffer offer) {
    supervisor.tell(new ChannelSupervisor.Offered(offer));
  }

  @Override
  public void onStopped() {
    supervisor.stop();
  }

  @Override
  public void onReply(Reply reply) {}

  @Override
  public void onListed(Map<Long, ExecutorRef> executors) {}

  @Override
  public void onTerminated(long incarnation, ExecutorRef executor) {}
}
