package io.cusinart.cli.hosts;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.ClusterProfile;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The log of a node of {@code up --hosts}, which SSH reaches even if the node is down. Immutable.
 */
public final class HostedLog {

  /** In Base64, this many bytes fit into the output that is kept of a step. */
  private static final int MAX_BYTES = 40_000;

  /**
   * The end of a log.
   *
   * @param file its path on the host
   * @param cut true if it has fewer lines than were requested, because they are too long
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Tail(String file, byte[] bytes, boolean cut) {}

  private final String profile;
  private final SshHost host;

  private HostedLog(String profile, SshHost host) {
    this.profile = profile;
    this.host = host;
  }

  /** Returns the log of a node; empty unless this user has started it with that profile. */
  public static Optional<HostedLog> find(ClusterProfile profile, NodeId node) {
    String name = String.valueOf(profile.directory().getFileName());
    return ProfileStore.readInventory(profile.directory())
        .flatMap(inventory -> inventory.find(node.value()))
        .map(host -> new HostedLog(name, host));
  }

  /**
   * Reads the last lines. Blocks.
   *
   * @throws RuntimeFailure.Invalid if SSH fails, or the host has no log
   */
  public Tail read(int lines, Consumer<String> notices) {
    try (var shell = new HostShell(profile, new ProgressReporter(notices))) {
      HostFacts facts = shell.run(host, HostShell.Step.of("log", "" + lines, "" + MAX_BYTES));
      byte[] bytes = Base64.getDecoder().decode(facts.text("log"));
      return new Tail(facts.text("file"), bytes, bytes.length == MAX_BYTES);
    } catch (HostFailureException failed) {
      throw new RuntimeFailure.Invalid(String.valueOf(failed.getMessage()));
    }
  }
}
