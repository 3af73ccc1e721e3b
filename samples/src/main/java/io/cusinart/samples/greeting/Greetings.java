package io.cusinart.samples.greeting;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A sample of a distributed service of one's own: every node answers with its greeting. */
public final class Greetings implements AutoCloseable {

  record Greet(String who) {}

  /** The answer of a node. */
  public record Greeting(String text) {}

  private static final PeerProtocol<Greet, Greeting> PROTOCOL =
      PeerProtocol.of("greeting", RecordCodec.of(Greet.class), RecordCodec.of(Greeting.class));

  private final PeerClient<Greet, Greeting> others;

  /** Answers other nodes with this word until the service is closed. */
  public Greetings(KernelServices node, String word) {
    others =
        node.peers()
            .register(
                PROTOCOL,
                PeerHandler.blocking((from, greet) ->
                    new Greeting("%s, %s of %s!".formatted(word, greet.who(), from))));
  }

  /** Asks all other nodes for their greetings. */
  public Map<PeerId, CompletionStage<Greeting>> greetAll(String who) {
    return others.broadcast(new Greet(who));
  }

  @Override
  public void close() {
    others.close();
  }

  /** Starts the service on three nodes of this JVM and prints the answers to the first. */
  public static void main(String[] args) {
    run(System.out);
  }

  static void run(PrintStream out) {
    try (LocalCluster cluster = Cusinart.local(3)) {
      var words = List.of("Hello", "Bonjour", "Konnichiwa").iterator();
      var services = new ArrayList<Greetings>();
      cluster.nodes().forEach(node -> services.add(new Greetings(node.services(), words.next())));
      services
          .getFirst()
          .greetAll("Ada")
          .values()
          .forEach(reply -> out.println(reply.toCompletableFuture().join().text()));
    }
  }
}
