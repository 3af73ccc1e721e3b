package io.cusinart.cli.log;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The workers through which a command continues while its own node is away. Not thread-safe. */
final class OtherServers {

  private final List<String> addresses;
  private final Predicate<OperatorClient> hasLog;
  private int turn;

  /**
   * Asks a node for the other workers of its cluster. Blocks.
   *
   * @param hasLog tests a worker before its use, since the address that a node behind a tunnel
   *     reports may belong to another cluster here
   */
  OtherServers(OperatorClient node, Predicate<OperatorClient> hasLog) {
    this.addresses = addressesKnownTo(node);
    this.hasLog = hasLog;
  }

  private static List<String> addressesKnownTo(OperatorClient node) {
    try {
      OperatorReply.Status status = node.status();
      return status.nodes().stream()
          .map(OperatorReply.NodeLine::node)
          .filter(each -> each.worker() && !each.id().value().equals(status.self()))
          .map(NodeInfo::address)
          .toList();
    } catch (RuntimeFailure _) {
      return List.of(); // The command still works with its own node.
    }
  }

  /** Connects to the next worker in turn; empty if that one does not serve the log now. Blocks. */
  Optional<OperatorClient> connectNext(Function<String, OperatorClient> connector) {
    if (addresses.isEmpty()) {
      return Optional.empty();
    }
    turn = (turn + 1) % addresses.size();
    Optional<OperatorClient> opened = Optional.empty();
    try {
      opened = Optional.of(connector.apply(addresses.get(turn)));
      if (hasLog.test(opened.get())) {
        return opened;
      }
    } catch (RuntimeFailure | IllegalArgumentException _) {
      // The user is told of the failures of the node that the command has selected.
    }
    opened.ifPresent(OperatorClient::close);
    return Optional.empty();
  }
}
