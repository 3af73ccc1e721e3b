package io.cusinart.cli.up;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.util.concurrent.CountDownLatch;

/**
 * A process that prints the lines of a node without being one. Arguments: {@code mode name port
 * size}.
 */
final class FakeNode {

  private FakeNode() {}

  public static void main(String[] args) throws InterruptedException {
    ParentWatch.exitWithParent();
    System.out.println("fake " + String.join(" ", args));
    switch (args[0]) {
      case "good" -> announceAndWait(args);
      case "unstoppable" -> {
        Runtime.getRuntime().addShutdownHook(new Thread(FakeNode::waitForever));
        announceAndWait(args);
      }
      case "removed" -> {
        announce(args);
        System.out.printf("node %s was removed by the cluster and asks to rejoin it%n", args[1]);
        waitForever();
      }
      case "drained" -> {
        announce(args);
        System.out.printf("node %s was drained and has left%n", args[1]);
      }
      case "restarts" -> {
        announce(args);
        System.out.printf("node %s restarts: it is used up%n", args[1]);
        System.exit(70);
      }
      case "exits" -> System.exit(70);
      case "silent" -> waitForever();
      case "crash" -> System.exit(3);
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  static JavaCommand command(String mode, NodeCommandFactory.NodeSpec spec) {
    return JavaCommand.of(FakeNode.class)
        .quickJvm()
        .withArgs(mode, spec.name(), "" + spec.port(), "" + spec.seeds().size());
  }

  private static void announceAndWait(String[] args) {
    announce(args);
    waitForever();
  }

  private static void announce(String[] args) {
    System.out.printf("node %s is up at 127.0.0.1:%s, cluster of %s%n", args[1], args[2], args[3]);
  }

  private static void waitForever() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
