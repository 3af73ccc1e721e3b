package io.cusinart.benchmarks.kvs;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.process.ParentWatch;
import java.util.stream.Stream;

/** One of three servers of the measured store. */
public final class KvsServerMain {
  private KvsServerMain() {}

  /**
   * Takes the name, the node port, the port for Redis clients, the data directory or nothing, and
   * seeds.
   */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(args[0])
                .withPort(Integer.parseInt(args[1]))
                .withData(args[3])
                .withSeeds(Stream.of(args).skip(4).toList()));
    var _ =
        KvsServer.start(
            node.services(), KvsSettings.defaults().withPort(Integer.parseInt(args[2])));
    System.out.println("ready");
    node.whenEnded().toCompletableFuture().join();
  }
}
