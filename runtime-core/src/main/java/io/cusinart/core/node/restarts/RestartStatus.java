package io.cusinart.core.node.restarts;

import io.cusinart.api.RuntimeFailure;
import java.util.List;

/**
 * The reply to the commands {@code status} and {@code request} of a worker's restarts. Texts are
 * empty if they do not apply. Immutable.
 *
 * @param startedMillis identifies the worker's process
 * @param supervised whether anything would start the worker again
 * @param objection the reason why only a forced restart is accepted
 * @param losses what a restart would lose or interrupt
 * @param tasks the number of tasks that a restart would wait for
 * @param requested whether an operator's request is being carried out
 * @param progress the current step of that request, or its last one if it has expired
 * @param starting the reason why the worker has not completed its start
 */
public record RestartStatus(
    long startedMillis,
    boolean supervised,
    String objection,
    List<String> losses,
    int tasks,
    boolean requested,
    String progress,
    String starting) {

  /** The name of the protocol, and of the service that takes the commands. */
  public static final String SERVICE = "cusinart-worker-restarts";

  /**
   * The parameters of the command {@code request}, which is idempotent.
   *
   * @param startedMillis the process that is to end
   * @param by the operator, for the log
   * @param timeoutMillis the time after which the request expires, or a forced one stops waiting
   */
  public record Order(long startedMillis, String by, boolean force, long timeoutMillis) {}

  /** Throws {@link RuntimeFailure.Invalid} if the worker refuses a request. */
  public void requireRestartable(String node, boolean force) {
    if (!supervised) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be restarted, because nothing would start it again; stop and start it yourself, or run it under `cusinart up`, systemd or Kubernetes"
              .formatted(node));
    }
    if (!force && !objection.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "%s can be restarted only with --force: %s".formatted(node, objection));
    }
  }
}
