package io.cusinart.core.node;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.core.membership.PartitionResolver;
import io.cusinart.core.membership.QuarantineHandler;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.DowningProvider;
import org.apache.pekko.cluster.sbr.SplitBrainResolverProvider;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;

/** Starts the handler before Pekko's resolver, which can happen on a busy machine. */
@Timeout(120)
final class QuarantineHandlerTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Semaphore RESOLVER_MAY_START = new Semaphore(0);

  private final ActorTestKit kit = ActorTestKit.create("late", withLateResolver());
  private final ActorSystem system = kit.system().classicSystem();

  /** Provides Pekko's resolver as soon as the test allows it. */
  public static final class LateProvider extends DowningProvider {
    private final DowningProvider pekko;

    public LateProvider(ActorSystem system) {
      pekko = new SplitBrainResolverProvider(system);
    }

    @Override
    public FiniteDuration downRemovalMargin() {
      return pekko.downRemovalMargin();
    }

    @Override
    public Option<Props> downingActorProps() {
      RESOLVER_MAY_START.acquireUninterruptibly();
      return pekko.downingActorProps();
    }
  }

  private static Config withLateResolver() {
    return PartitionResolver.configure(NodeConfig.of(NodeSettings.defaults(), Optional.empty(), 1))
        .withValue(
            "pekko.cluster.downing-provider-class",
            ConfigValueFactory.fromAnyRef(LateProvider.class.getName()));
  }

  @AfterEach
  void stop() {
    ActorTestKit.shutdown(kit.system(), SOON);
  }

  @Test
  void takesOverFromAResolverThatStartsLater() {
    try {
      awaitStart(kit.spawn(QuarantineHandler.create()).path().toString());
    } finally {
      RESOLVER_MAY_START.release();
    }
    awaitStart("/system/cluster/core/daemon");
    ActorRef resolver = awaitStart("/system/cluster/core/daemon/downingProvider");

    // Subscribing has no effect and returns false as long as the resolver is subscribed.
    await()
        .atMost(SOON)
        .until(
            () -> system.eventStream().subscribe(resolver, ThisActorSystemQuarantinedEvent.class));
  }

  private ActorRef awaitStart(String path) {
    return system.actorSelection(path).resolveOne(SOON).toCompletableFuture().join();
  }
}
