package io.cusinart.cli.hotspots;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.history.RunTimes;
import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.protocol.context.TimedRun;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.UUID;

/**
 * Prints the slowest inputs of one run of a program. Immutable.
 *
 * <p>Create an instance before the program starts, give the program the system property {@link
 * #property}, and call {@link #print} after it has ended. The program may run in this process or on
 * a worker. The property marks its tasks, including nested ones; workers keep no such times for
 * other programs.
 */
public final class SlowestInputs {
  private final String run = "run-" + UUID.randomUUID();

  /** Chooses the id of a new run. */
  public SlowestInputs() {}

  /** Returns the system property as {@code NAME=VALUE}. It must be set before the connection. */
  public String property() {
    return TimedRun.PROPERTY + "=" + run;
  }

  /**
   * Asks all workers, and prints a table to {@code out}, or nothing if they have run no task.
   * Workers that cannot answer are named on {@code err}. Needs the role {@code observe}. Blocks.
   *
   * @throws RuntimeFailure if the cluster cannot be asked for its workers
   */
  public void print(Endpoint cluster, PrintWriter out, PrintWriter err) {
    var byNode = new HashMap<String, RunTimes>();
    new WorkerQueries(cluster, err)
        .askThoseThatAccept(
            TimelineCommand.SERVICE,
            TimelineCommand.SLOWEST,
            new TimelineCommand.Run(run),
            RunTimes.class)
        .forEach(answer -> byNode.put(answer.worker().id().value(), answer.reply()));
    new SlowestInputTable(byNode).lines().forEach(out::println);
    out.flush();
    err.flush();
  }
}
