package io.cusinart.core.membership.seeds;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.DataSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.transport.security.NodeIdentity;
import java.nio.file.Path;
import java.util.Optional;

/** Turns the settings that all replicas share into those of one node. Stateless. */
public final class ReplicaSettings {

  private ReplicaSettings() {}

  /**
   * Returns the settings with an address in place of the host {@code auto}, and with a name of its
   * own for a node whose certificate is that of replicas. Idempotent. Blocks during name lookups.
   *
   * @throws RuntimeFailure if no address is found, or the certificate's files are invalid
   */
  public static NodeSettings complete(NodeSettings shared) {
    DataSettings data = shared.kernel().data();
    NodeSettings named =
        NodeIdentity.withReplicaName(
            shared,
            () ->
                data.isKept() ? DataDirectory.nodeOf(Path.of(data.directory())) : Optional.empty());
    return SeedResolver.withOwnHost(named);
  }
}
