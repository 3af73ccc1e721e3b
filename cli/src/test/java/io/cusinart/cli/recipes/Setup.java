package io.cusinart.cli.recipes;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;

/** The options that a row adds to {@code up --nodes 3}. All others keep their defaults. */
enum Setup {
  /** The key-value store, the commit log and the file store. */
  SERVICES,
  /** The labels {@code gpu} and {@code shop-1.4} on each worker. */
  LABELS,
  /** The examples that are peer actors. */
  PEER_ACTORS;

  /** Returns the options, and writes the files that they name into this folder. */
  List<String> prepareOptions(Path folder) throws IOException {
    return switch (this) {
      case SERVICES -> List.of("--service=kvs", "--service=log", "--service=files");
      case LABELS -> {
        String labels = "node.labels = ['gpu', 'shop-1.4']";
        yield List.of("--config=" + Files.writeString(folder.resolve("cluster.toml"), labels));
      }
      case PEER_ACTORS -> preparePeerActors(folder);
    };
  }

  private static List<String> preparePeerActors(Path folder) throws IOException {
    var options = new ArrayList<String>();
    for (String actor : List.of("Room.java", "Chat.java", "Store.java", "Tally.java")) {
      String withFreePort =
          Files.readString(Manual.EXAMPLES.resolve(actor)).replaceFirst(", 40\\d1,", ", 0,");
      options.add("--lib=" + Files.writeString(folder.resolve(actor), withFreePort));
    }
    for (Class<?> type : List.of(ActorSystem.class, Behavior.class, scala.Option.class)) {
      String jar = type.getProtectionDomain().getCodeSource().getLocation().toString();
      options.add("--lib=" + Path.of(URI.create(jar)));
    }
    return options;
  }
}
