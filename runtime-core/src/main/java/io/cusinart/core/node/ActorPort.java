package io.cusinart.core.node;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;

/** The listening socket of an actor system. Stateless. */
final class ActorPort {

  private ActorPort() {}

  /**
   * Closes the port of an actor system whose termination is stuck. Artery closes it only after all
   * its streams have ended, which one may never do, and the next incarnation needs a fixed port
   * again. Idempotent; does not block. This relies on internals of Pekko.
   */
  static void release(ActorSystem<?> system) {
    if (((ExtendedActorSystem) system.classicSystem()).provider()
            instanceof RemoteActorRefProvider remote
        && remote.transport() instanceof ArteryTransport artery) {
      var _ = artery.shutdownTransport();
    }
  }
}
