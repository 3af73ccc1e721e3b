package io.cusinart.core.scheduling;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Target;
import io.cusinart.core.TestSeed;
import io.cusinart.core.internal.placement.FailureStreaks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A submitter whose clock and replies a test controls. Workers are numbered from 1. */
final class ManualSubmitter {
  static final String NAME = "job";
  static final WorkerWindows.Lane LANE = new WorkerWindows.Lane(false, 0, false);

  record Sent(Decision.Chosen chosen, WorkerWindows.Reservation reservation, long nanos) {
    long worker() {
      return chosen.node().incarnation();
    }
  }

  long now;
  final WorkerWindows windows = new WorkerWindows(1);
  final CostModel costs = CostModel.create(Views.SETTINGS);
  final FailureStreaks failures = new FailureStreaks(() -> now);
  private final LateBinding binding = new LateBinding(windows, Outstanding.NONE, costs, failures);
  private final TaskScheduler scheduler = TaskScheduler.create(Views.SETTINGS);
  private final SplittableRandom random = new SplittableRandom(TestSeed.get());
  private final ClusterView view;

  /** Creates the submitter of workers with two threads. */
  ManualSubmitter(int workers) {
    view =
        Views.cluster(
            IntStream.rangeClosed(1, workers)
                .mapToObj(i -> Views.loaded("w" + i, i, 2, 0, 0))
                .toArray(NodeView[]::new));
  }

  static TaskRequest request(int bytes, Target target, Long... tried) {
    return new TaskRequest(NAME, 0, bytes, ComputationCost.UNKNOWN, target, Set.of(tried));
  }

  static LateBinding.Demand demand(TaskRequest request) {
    return new LateBinding.Demand(request, LANE, LateBinding.Position.ALONE, false);
  }

  Optional<Sent> send(LateBinding.Demand demand) {
    return binding
        .place(scheduler, view, demand, random)
        .map(Decision.Chosen.class::cast)
        .map(chosen -> new Sent(chosen, reserve(chosen, demand), ++now));
  }

  private WorkerWindows.Reservation reserve(Decision.Chosen chosen, LateBinding.Demand demand) {
    String computation = demand.request().computation();
    return windows.reserve(
        chosen, demand.lane(), !binding.isDoubtful(computation, chosen.node().incarnation()));
  }

  /** Sends tasks until one is held, and returns their workers. */
  List<Long> fill(LateBinding.Demand demand) {
    var workers = new ArrayList<Long>();
    for (var sent = send(demand); sent.isPresent(); sent = send(demand)) {
      workers.add(sent.get().worker());
    }
    return workers;
  }

  long hedge(TaskRequest request) {
    return ((Decision.Chosen) binding.placeNow(scheduler, view, request, random))
        .node()
        .incarnation();
  }

  void pass(long millis) {
    now += millis * Views.MILLI;
  }
}
