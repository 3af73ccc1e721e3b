package io.cusinart.files;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.files.internal.objects.ClusterObjectStore;
import io.cusinart.files.internal.objects.FileStore;

/** The access of a program to the file store of its cluster. */
public final class ObjectStores {

  private ObjectStores() {}

  /**
   * Returns the store, which is valid until the node is closed. Blocks.
   *
   * @param node a client, or a worker that runs the service {@code files}
   * @throws RuntimeFailure if the cluster has no file store; the message says how to start one
   */
  public static ObjectStore open(Cusinart node) {
    KernelServices services = node.services();
    return node.self().worker() ? services.service(ObjectStore.class) : connect(services);
  }

  /** Synchronized, since a node can take part in the store's protocols only once. */
  static synchronized ObjectStore connect(KernelServices client) {
    return client
        .findService(ObjectStore.class)
        .orElseGet(() -> {
          FileStore store = FileStore.connect(client, FilesSettings.from(client.config()).timing());
          ObjectStore objects = new ClusterObjectStore(store);
          var _ = client.provide(ObjectStore.class, objects);
          var _ = client.beforeLeaving(store::close);
          return objects;
        });
  }
}
