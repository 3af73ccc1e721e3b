package io.cusinart.benchmarks.files;

import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import java.util.List;

/** One node of the measured file store. Its settings are system properties. */
public final class FilesServerMain {

  private FilesServerMain() {}

  /** Takes the name, the node port, the port for metrics, the data directory and the seed. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    NodeSettings settings =
        NodeSettings.defaults()
            .withName(args[0])
            .withPort(Integer.parseInt(args[1]))
            .withHttpPort(Integer.parseInt(args[2]))
            .withData(args[3])
            .withSeeds(List.of(args[4]));
    Cusinart node = Cusinart.start(settings, Extensions.NONE.withServices("files"));
    System.out.println("ready");
    node.whenEnded().toCompletableFuture().join();
  }
}
