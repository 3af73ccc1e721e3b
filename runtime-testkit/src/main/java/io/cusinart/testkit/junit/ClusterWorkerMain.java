package io.cusinart.testkit.junit;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.Arrays;
import java.util.function.Consumer;

/** Runs a worker of a test in its own JVM. Arguments: {@code NAME PORT SEED...}. */
final class ClusterWorkerMain {

  /** End of the line that the worker prints when it is a member. */
  static final String UP = "is up as a worker of a test";

  /**
   * System property with the name of a class that implements {@code Consumer<Cusinart>}. It
   * receives the node after the start.
   */
  static final String BESIDE = "cusinart.test.beside";

  /** Exit status of a worker that the cluster has removed and that does not rejoin. */
  private static final int REMOVED = 70;

  private ClusterWorkerMain() {}

  /** Starts the node and waits for its end. */
  public static void main(String[] args) throws ReflectiveOperationException {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(args[0])
                .withPort(Integer.parseInt(args[1]))
                .withSeeds(Arrays.asList(args).subList(2, args.length)));
    startServices(System.getProperty(BESIDE, ""), node);
    System.out.println(args[0] + " " + UP);
    boolean closed = node.whenEnded().toCompletableFuture().join();
    Runtime.getRuntime().halt(closed ? 0 : REMOVED);
  }

  // The cast is safe, because ProcessClusterExtension.withBeside accepts only classes of this type.
  @SuppressWarnings("unchecked")
  private static void startServices(String className, Cusinart node)
      throws ReflectiveOperationException {
    if (!className.isEmpty()) {
      Consumer<Cusinart> services =
          Class.forName(className)
              .asSubclass(Consumer.class)
              .getDeclaredConstructor()
              .newInstance();
      services.accept(node);
    }
  }
}
