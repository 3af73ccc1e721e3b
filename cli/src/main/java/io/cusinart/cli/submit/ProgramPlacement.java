package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.core.joining.client.ClientSettings;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options and the rule that decide whether {@code main} runs here or on a worker. */
final class ProgramPlacement {

  @Option(names = "--local", description = "Runs main on this machine.")
  private boolean local;

  @Option(
      names = "--in-cluster",
      description =
          "Runs main on a worker. This is the default if workers cannot connect to this machine.")
  private boolean inCluster;

  @Option(
      names = "--detach",
      description =
          "Starts main on a worker, prints the program's name for `attach` and `cancel`, and exits.")
  private boolean detach;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      description =
          "Runs main on a worker, and starts it again if it fails or its worker is lost, up to N times. Needs three workers.")
  private int restarts;

  /**
   * Checks the options.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  void check() {
    DriverProtocol.checkRestarts(restarts);
    if (local && isClusterRequested()) {
      throw new IllegalArgumentException(
          "--local runs main on this machine, and %s on a worker; pass only one of them"
              .formatted(detach ? "--detach" : inCluster ? "--in-cluster" : "--restarts"));
    }
  }

  boolean isLocalRequested() {
    return local;
  }

  boolean isClusterRequested() {
    return inCluster || detach || restarts > 0;
  }

  int restarts() {
    return restarts;
  }

  boolean detaches() {
    return detach;
  }

  /**
   * Returns the reason why a program on this machine could not join the cluster. Blocks for a few
   * seconds at most, if a worker replies.
   *
   * @throws RuntimeFailure if no worker of a profile replies
   */
  static Optional<String> findObstacle(ClusterAccess access) {
    try {
      String route = access.connect();
      return access.isTunnelled()
          ? Optional.of("this machine reaches the cluster only through SSH")
          : ClientSettings.findObstacle(access.settings().withSeeds(List.of(route)));
    } catch (RuntimeFailure failed) {
      if (access.hasProfile()) {
        throw new RuntimeFailure.Invalid(
            failed.getMessage() + "; --local runs a program that needs no cluster");
      }
      // The program reports this when it connects, unless it has settings of its own.
      return Optional.empty();
    }
  }
}
