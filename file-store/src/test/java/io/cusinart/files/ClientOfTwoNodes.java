package io.cusinart.files;

import io.cusinart.core.Cusinart;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;

/**
 * The base of tests that share a client of two nodes, whose store has one bucket and short leases.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientOfTwoNodes {

  private final Path directory;
  final FilesCluster cluster;
  final Cusinart client;
  final ObjectStore store;

  ClientOfTwoNodes(String bucket) throws IOException {
    directory = TemporaryDirectory.create();
    cluster = new FilesCluster(directory, "lease = 5s").start("a", "b");
    client = cluster.startClient();
    store = ObjectStores.open(client);
    store.createBucket(bucket);
  }

  @AfterAll
  final void stop() {
    client.close();
    cluster.close();
    TemporaryDirectory.delete(directory);
  }
}
