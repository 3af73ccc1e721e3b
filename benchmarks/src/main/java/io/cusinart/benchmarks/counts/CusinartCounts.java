package io.cusinart.benchmarks.counts;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.harness.CountsDriver;
import io.cusinart.benchmarks.harness.CountsDriver.Workload;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.ReplicatedState;
import java.util.Collections;
import java.util.List;

/**
 * The counted operations of this project. They use only the API, so that they also run on other
 * builds. Not thread-safe.
 */
public final class CusinartCounts {

  /**
   * Batches double up to 32 inputs. The size of larger ones depends on the speed of the machine.
   */
  private static final int INPUTS = 63;

  private static final int INITIAL_ELEMENTS = 20_000;
  private static final int ADDS = 100;

  private final ExecutionEngine engine;

  private CusinartCounts(ExecutionEngine engine) {
    this.engine = engine;
  }

  /** Takes the argument of {@link CountsDriver#main}. */
  public static void main(String[] args) throws Exception {
    CountsDriver.exitOnFailure();
    MemberAddress address = PeerMain.parseAddress(1, args[0], ".");
    var _ = ReplicatedState.start(Cusinart.start(NodeSettings.defaults().withPort(address.port())));
    new CusinartCounts(Cusinart.connect(address.addresses().getFirst()).engine()).count();
  }

  private void count() throws Exception {
    var noOp = new NoOp();
    for (int added = 0; added < INITIAL_ELEMENTS; added += ADDS) {
      run(new AddElements("/" + added + "/"), ADDS);
    }
    CountsDriver.countAndExit(
        List.of(
            CountsDriver.noOps(callback -> {
              var _ = engine.execute(noOp, 0).whenComplete(callback::ended);
            }),
            new Workload(
                "mapAll-input",
                INPUTS,
                count -> {
                  var _ = engine.mapAll(noOp, Collections.nCopies(count, 0));
                }),
            new Workload(
                "set-add",
                ADDS,
                count -> run(new AddElements("/new/"), count),
                count -> run(new RemoveElements("/new/"), count))));
  }

  private void run(DistributedComputation<Integer, Integer> task, int count) {
    var _ = engine.submit(task, count).join();
  }

  record NoOp() implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer input, TaskContext task) {
      return 0L;
    }
  }

  record AddElements(String prefix) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer count, TaskContext task) {
      var pages = task.state().<String>orSet("pages").blocking();
      for (int i = 0; i < count; i++) {
        pages.add(prefix + i);
      }
      return count;
    }
  }

  record RemoveElements(String prefix) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer count, TaskContext task) {
      var pages = task.state().<String>orSet("pages").blocking();
      for (int i = 0; i < count; i++) {
        pages.remove(prefix + i);
      }
      return count;
    }
  }
}
