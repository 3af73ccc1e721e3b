package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeId;
import io.cusinart.childjvms.driver.ProgramRegistry.Reported;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The programs of the cluster at one moment. Each holder reports a program with restarts, so this
 * class selects the latest report, and the worker that handles its commands. Immutable.
 */
record ProgramIndex(MembershipView view, List<Reported> reports) {

  static ProgramIndex of(MembershipView view, List<ProgramStatus> own, List<Reported> others) {
    Stream<Reported> local = own.stream().map(each -> new Reported(each, view.self(), false));
    return new ProgramIndex(view, Stream.concat(local, others.stream()).toList());
  }

  private Comparator<Reported> recency() {
    return Comparator.comparing((Reported each) -> each.status().isDeleted())
        .thenComparing(each -> each.status().hasEnded() && !each.status().mayStillRun())
        .thenComparing(each -> isTrusted(each.reporter()))
        .thenComparing(each -> !each.gone())
        .thenComparingInt(each -> each.status().attemptNumber())
        .thenComparing(each -> each.reporter().id().value().equals(each.status().worker()));
  }

  private boolean isTrusted(PeerId worker) {
    return worker.equals(view.self()) || view.trustedOthers().contains(worker);
  }

  private boolean isMember(PeerId worker) {
    return worker.equals(view.self()) || view.others().contains(worker);
  }

  /** Returns the latest status of each program that has not been deleted. */
  List<ProgramStatus> list() {
    return reports.stream()
        .collect(
            Collectors.toMap(
                each -> each.status().name(), each -> each, BinaryOperator.maxBy(recency())))
        .values()
        .stream()
        .map(Reported::status)
        .filter(each -> !each.isDeleted())
        .toList();
  }

  /** Returns the number of running programs of each of these workers. */
  Map<String, Integer> countRunning(Stream<NodeId> workers) {
    Map<String, Integer> running =
        list().stream()
            .filter(ProgramStatus::runs)
            .collect(Collectors.toMap(ProgramStatus::worker, _ -> 1, Integer::sum));
    return workers
        .map(NodeId::value)
        .collect(Collectors.toMap(name -> name, name -> running.getOrDefault(name, 0), Math::max));
  }

  private Stream<Reported> reportsOf(ProgramName name) {
    return reports.stream().filter(each -> each.status().name().equals(name.toString()));
  }

  /** Returns the latest report of a program. */
  Optional<Reported> find(ProgramName name) {
    return reportsOf(name).max(recency());
  }

  /**
   * Returns the holder that handles the commands for a program with restarts: the worker of the
   * last attempt if it can be reached, or else any other. Empty if no holder is a member.
   */
  Optional<NodeId> findHolder(ProgramName name) {
    List<Reported> holders =
        reportsOf(name)
            .filter(each -> each.status().attempt() != null && isMember(each.reporter()))
            .toList();
    return holders.stream()
        .max(recency())
        .map(latest ->
            holders.stream()
                .map(Reported::reporter)
                .filter(each -> each.id().value().equals(latest.status().worker()))
                // Only that worker has the output and the files of an ended program.
                .filter(each -> isTrusted(each) || latest.status().hasEnded())
                .findAny()
                .orElse(latest.reporter())
                .id());
  }
}
