package io.cusinart.benchmarks.actors;

import com.typesafe.config.ConfigFactory;
import io.cusinart.benchmarks.actors.ActorLoad.Message;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.process.ParentWatch;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A typed remote actor: {@code PORT} answers, and {@code PORT TURNS} drives that actor. */
final class PekkoActorMain {

  private final ActorLoad load = new ActorLoad();
  private Consumer<Message> partner = _ -> {};

  private PekkoActorMain() {}

  private Behavior<Message> receive(Message message) {
    switch (message) {
      case ActorLoad.Hello hello -> partner = hello.from()::tell;
      case ActorLoad.PekkoAsk request ->
          request.replyTo().tell(new ActorLoad.Pong(0, request.text()));
      default -> load.onMessage(message, partner);
    }
    return Behaviors.same();
  }

  private static CompletionStage<ActorLoad.Pong> ask(
      ActorRef<Message> remote, ActorSystem<?> system) {
    return AskPattern.ask(
        remote,
        replyTo -> new ActorLoad.PekkoAsk(ActorLoad.TEXT, replyTo),
        ActorDriver.TIMEOUT,
        system.scheduler());
  }

  private static String settingsWith(String port) {
    return """
    pekko.actor {
      provider = remote
      serialization-bindings { "%s" = jackson-cbor }
    }
    pekko.remote.artery {
      canonical { hostname = "%s", port = %s }
      advanced.compression.manifests.advertisement-interval = 5s
      advanced.compression.actor-refs.advertisement-interval = 5s
    }
    """
        .formatted(Message.class.getName(), MemberAddress.HOST, port);
  }

  /** Starts the actor system. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    boolean drives = args.length > 1;
    String settings = settingsWith(drives ? "0" : args[0]);
    var actor = new PekkoActorMain();
    ActorSystem<Message> system =
        ActorSystem.create(
            Behaviors.receiveMessage(actor::receive),
            "bench",
            ConfigFactory.load(ConfigFactory.parseString(settings)));
    System.out.println(ActorDriver.READY);
    if (drives) {
      ActorRefResolver resolver = ActorRefResolver.get(system);
      ActorRef<Message> remote =
          resolver.resolveActorRef(
              "pekko://bench@%s:%s/user".formatted(MemberAddress.HOST, args[0]));
      remote.tell(new ActorLoad.Hello(resolver.resolveActorRef(system.address() + "/user")));
      system.tell(new ActorLoad.Hello(remote));
      new ActorDriver(actor.load, system::tell, () -> ask(remote, system))
          .run(Integer.parseInt(args[1]));
      Runtime.getRuntime().halt(0);
    }
  }
}
