package io.cusinart.testkit.junit;

import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.List;

/**
 * A training run for the AOT cache that all nodes of a build's tests share: two nodes form a
 * cluster, and one runs a task of the other.
 */
final class AotTraining {

  private AotTraining() {}

  /** Exits with 0 if the run succeeded. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    try (Cusinart first = Cusinart.start(NodeSettings.defaults().withName("first"));
        Cusinart second =
            Cusinart.start(
                NodeSettings.defaults()
                    .withName("second")
                    .withSeeds(List.of(first.self().address())))) {
      Options onFirst = Options.DEFAULT.withTarget(Target.node("first"));
      NodeId _ = second.engine().submit((_, context) -> context.node(), 0, onFirst).join();
    }
    System.exit(0);
  }
}
