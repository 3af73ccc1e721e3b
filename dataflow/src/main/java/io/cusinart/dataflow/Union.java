package io.cusinart.dataflow;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset.PartitionFunction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The partitions of several plans, one plan after another. The source of each partition is a {@link
 * Branch}, so a task receives only the reader and the steps of its own plan. Immutable.
 */
final class Union implements Plan.Input {

  private final List<Plan> members;
  private final Extent declared;
  private final Extent tuned;
  private final double maxElements;
  private final List<Shuffle> shuffles;
  private final Optional<CallSite> missingInput;

  /** Creates the union of two plans. A union that a loop extends stays flat. */
  Union(Plan first, Plan second) {
    this.members = Stream.concat(membersOf(first), membersOf(second)).toList();
    this.declared = first.input().declared().plus(second.input().declared());
    this.tuned = first.input().tuned().plus(second.input().tuned());
    this.maxElements = first.maxElements() + second.maxElements();
    this.shuffles =
        Stream.of(first, second).flatMap(each -> each.input().shuffles().stream()).toList();
    this.missingInput = first.input().missingInput().or(second.input()::missingInput);
  }

  private static Stream<Plan> membersOf(Plan plan) {
    return plan.input() instanceof Union union && plan.steps().isEmpty()
        ? union.members.stream()
        : Stream.of(plan);
  }

  List<Plan> members() {
    return members;
  }

  @Override
  public Extent declared() {
    return declared;
  }

  @Override
  public Extent tuned() {
    return tuned;
  }

  @Override
  public double maxElements() {
    return maxElements;
  }

  @Override
  public List<Shuffle> shuffles() {
    return shuffles;
  }

  @Override
  public Optional<CallSite> missingInput() {
    return missingInput;
  }

  /** One partition of a member, with the functions that produce its elements. */
  record Branch(
      DistributedComputation<Object, Stream<Object>> reader,
      Object source,
      List<PartitionFunction<Object, Stream<Object>>> steps)
      implements Target.Located {

    /** Returns the branch for the partition with this index in a member. */
    static Branch of(Plan member, Object source, int index) {
      Branch start =
          member.input() instanceof Union
              ? (Branch) source
              : new Branch(member.reader(), source, List.of());
      Stream<AtIndex> later = member.steps().stream().map(step -> new AtIndex(step, index));
      return new Branch(start.reader, start.source, start.stepsBefore(later));
    }

    List<PartitionFunction<Object, Stream<Object>>> stepsBefore(
        Stream<? extends PartitionFunction<Object, Stream<Object>>> later) {
      return Stream.concat(steps.stream(), later).toList();
    }

    @Override
    public List<NodeId> holders() {
      return source instanceof Target.Located located ? located.holders() : List.of();
    }

    @Override
    public long bytes() {
      return source instanceof Target.Located located ? located.bytes() : 0;
    }
  }

  /** A step before a union, which gets the index that its partition has in its own dataset. */
  private record AtIndex(PartitionFunction<Object, Stream<Object>> step, int ownIndex)
      implements PartitionFunction<Object, Stream<Object>> {
    @Override
    public Stream<Object> apply(int index, Stream<Object> elements, TaskContext task)
        throws Exception {
      return step.apply(ownIndex, elements, task);
    }
  }

  /** Opens the source of a branch. The {@link Stage} applies the branch's steps before its own. */
  record OfBranch() implements DistributedComputation<Branch, Stream<Object>> {
    @Override
    public Stream<Object> execute(Branch branch, TaskContext task) throws Exception {
      return branch.reader().execute(branch.source(), task);
    }

    @Override
    public ComputationCost estimateCost(Branch branch) {
      return branch.reader().estimateCost(branch.source());
    }
  }
}
