package io.cusinart.cli.admin;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.cli.logging.NodeLogService;
import io.cusinart.cli.logging.RotatedLog;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the log of a worker over the node port. Not thread-safe; methods block. */
final class RemoteLog implements AutoCloseable {

  private final Endpoint endpoint;
  private final NodeId node;
  private @Nullable OperatorClient client;

  RemoteLog(Endpoint endpoint, NodeId node) {
    this.endpoint = endpoint;
    this.node = node;
  }

  /**
   * Returns a page. After a failure, the next call looks for the worker again.
   *
   * @throws RuntimeFailure.Unavailable if the worker is down, or does not have the service
   */
  RotatedLog.Page read(NodeLogService.Query query) {
    try {
      if (client == null) {
        client = connect();
        requireService(client);
      }
      return WorkerQueries.ask(
          client, NodeLogService.SERVICE, NodeLogService.READ, query, RotatedLog.Page.class);
    } catch (RuntimeFailure.Unavailable lost) {
      close();
      throw lost;
    }
  }

  private OperatorClient connect() {
    OperatorReply.Status status = endpoint.ask(OperatorClient::status);
    List<NodeInfo> workers =
        status.nodes().stream()
            .map(OperatorReply.NodeLine::node)
            .filter(each -> each.worker() && each.state() != NodeState.DOWN)
            .toList();
    NodeInfo worker =
        workers.stream()
            .filter(each -> each.id().equals(node))
            .findAny()
            .orElseThrow(() ->
                unavailable(
                    "%s is not among the running workers %s; the log of a node that is down stays on its host"
                        .formatted(node, workers.stream().map(NodeInfo::id).toList())));
    // Behind a forwarded port, a worker's own address may be unreachable.
    return status.self().equals(node.value()) && endpoint.access().addresses().size() == 1
        ? endpoint.openClient()
        : endpoint.client(worker.address());
  }

  private void requireService(OperatorClient worker) {
    if (!ServiceDirectory.lists(worker.services(), NodeLogService.SERVICE)) {
      throw unavailable(
          "%s does not send its log, because it is still starting, or is embedded in an application; read the log on its host"
              .formatted(node));
    }
  }

  private static RuntimeFailure unavailable(String message) {
    return new RuntimeFailure.Unavailable(message, Duration.ofSeconds(1));
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
