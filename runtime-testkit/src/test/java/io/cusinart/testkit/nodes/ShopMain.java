package io.cusinart.testkit.nodes;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.util.ArrayList;
import java.util.List;

/**
 * A program that embeds nodes and does not handle signals itself. Prints a line when its nodes are
 * up. Arguments: {@code STYLE SEED NAME...}.
 */
public final class ShopMain {

  /** The line that the program prints when its nodes are members. */
  public static final String OPEN = "the shop is open";

  /** The ways in which the program ends. */
  public enum Style {
    /** Waits for the end of its node in a try-with-resources statement. */
    WAITS,
    /** Calls {@code System.exit}, and again when its node has ended. */
    EXITS,
    /** Closes its node in its own shutdown hook. */
    CLOSES
  }

  private ShopMain() {}

  /** Starts the nodes and waits for the end of the first one. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    List<Cusinart> nodes = new ArrayList<>();
    for (String name : List.of(args).subList(2, args.length)) {
      nodes.add(Cusinart.start(NodeSettings.defaults().withName(name).withSeeds(List.of(args[1]))));
    }
    System.out.println(OPEN);
    try (Cusinart node = nodes.getFirst()) {
      switch (Style.valueOf(args[0])) {
        case WAITS -> {}
        case EXITS -> {
          node.whenEnded().thenRun(() -> System.exit(4));
          System.exit(3);
        }
        case CLOSES -> Runtime.getRuntime().addShutdownHook(new Thread(node::close));
      }
      node.whenEnded().toCompletableFuture().join();
    }
  }

  /** Returns the command for such a program. */
  public static JavaCommand command(Style style, String seed, List<String> names) {
    var args = new ArrayList<>(List.of(style.name(), seed));
    args.addAll(names);
    return JavaCommand.of(ShopMain.class)
        .quickJvm()
        .withAotCache()
        .plusJvmArgs("-Xmx128m")
        .withName("shop")
        .withArgs(args);
  }
}
