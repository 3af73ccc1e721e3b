package io.cusinart.cli.backup;

import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.state.operator.StateReply;
import io.cusinart.state.operator.StateRequest;
import io.cusinart.state.operator.StateRequest.Action;
import io.cusinart.state.operator.StateRequest.Reach;
import java.time.Duration;
import java.util.Optional;

/**
 * The progress of an unfinished restore, in a register of the cluster's replicated state. It tells
 * the data of that restore from other data. A node that takes no commands for state, as in an
 * application's own JVM, keeps no progress. Immutable; methods block.
 *
 * <p>The level is local, because a majority needs {@code cluster.size}. A write that is lost only
 * makes the next attempt compare a log again, or refuse the cluster.
 */
record RestoreMarker(Endpoint endpoint) {

  static final String NAME = "cusinart-restore";

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * The value of the register.
   *
   * @param backup the id of the backup
   * @param steps the number of finished steps: one for each other store, then one for each log
   */
  record Progress(String backup, int steps) {}

  Optional<Progress> read() {
    return send(Action.GET, "")
        .filter(json -> !json.equals("null"))
        .map(json -> CommandJson.read(json, Progress.class));
  }

  void write(Progress progress) {
    var _ = send(Action.SET, CommandJson.write(progress));
  }

  void delete() {
    var _ = send(Action.DELETE, "");
  }

  private Optional<String> send(Action action, String value) {
    String json =
        new StateRequest(action, NAME, "lww-register", false, value, Reach.LOCAL, Duration.ZERO)
            .toJson();
    try (OperatorClient node = endpoint.openClient()) {
      if (!ServiceDirectory.lists(node.services(), StateRequest.SERVICE)) {
        return Optional.empty();
      }
      String reply =
          action.changes()
              ? node.change(StateRequest.SERVICE, action.verb(), json, TIMEOUT)
              : node.query(StateRequest.SERVICE, action.verb(), json, TIMEOUT);
      return Optional.of(StateReply.parse(reply).value());
    }
  }
}
