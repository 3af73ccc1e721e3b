package io.cusinart.samples.counter;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collections;

/**
 * A sample of tasks that update replicated state, and of what a retry does to it.
 *
 * <p>A task is delivered at least once. An increment is not idempotent, so a task that fails after
 * its increment and is retried counts twice. Adding the task's id to a set is idempotent, because
 * the id is the same in every attempt.
 */
public final class Visits {

  private static final int NODES = 3;
  private static final int VISITS = 30;

  private Visits() {}

  /** Counts a visit in both ways, and then fails in its first attempt. */
  record FailsOnce() implements DistributedComputation<String, Long> {

    @Override
    public Long execute(String page, TaskContext task) throws IOException {
      Long count = new CountVisit().execute(page, task);
      // tag::idempotent
      ORSet<TaskId> visits = task.state().orSet("visit-ids/" + page);
      visits.blocking().add(task.id());
      // end::idempotent
      if (task.attempt() == 1) {
        throw new IOException("the first attempt fails after its updates");
      }
      return count;
    }
  }

  /** Runs the sample. */
  public static void main(String[] args) {
    run(System.out);
  }

  static void run(PrintStream out) {
    try (LocalCluster cluster = Cusinart.local(NODES)) {
      var _ = cluster.engine().mapAll(new CountVisit(), Collections.nCopies(VISITS, "home"));

      StateManager state = cluster.service(StateManager.class);
      long visits = state.pnCounter("visits/home").blocking().get();
      out.println(VISITS + " tasks: the counter is " + visits);

      var _ = cluster.engine().submit(new FailsOnce(), "shop", Options::withRetryOfFailures).join();
      long counted = state.pnCounter("visits/shop").blocking().get();
      int ids = state.orSet("visit-ids/shop").blocking().get().size();
      out.println("1 retried task: the counter is " + counted + ", the set of task ids has " + ids);
    }
  }
}
