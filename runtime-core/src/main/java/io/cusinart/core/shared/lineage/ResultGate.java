package io.cusinart.core.shared.lineage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.PartLocation;
import io.cusinart.core.internal.blocks.PinnedPart;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The inputs of a task: results of this node, and those that a running task on this node has
 * received, which this node serves to its nested tasks. Thread-safe.
 */
final class ResultGate implements InputGate {

  private final GraphAccess graph;
  private final BlockService blocks;
  private final Membership membership;
  private final ResultUse use;
  private final List<PinnedPart> borrowed;

  ResultGate(
      GraphAccess graph,
      BlockService blocks,
      Membership membership,
      ResultUse use,
      List<PinnedPart> borrowed) {
    this.graph = graph;
    this.blocks = blocks;
    this.membership = membership;
    this.use = use;
    this.borrowed = borrowed;
  }

  @Override
  public State check(Runnable wake) {
    var bytes = new InputBytes();
    borrowed.forEach(pin -> bytes.add(pin.location().size(), membership.now().self().id()));
    return graph.call(locked -> locked.check(use, wake, bytes));
  }

  @Override
  public Locations locate(PeerId reader) {
    var locations = new ArrayList<>(graph.call(locked -> locked.locate(use, reader)));
    borrowed.forEach(
        pin -> locations.add(pin.location().servedBy(membership.now().self().incarnation())));
    long fetchedBytes = 0;
    long room = InputBytes.MAX_INLINE_BYTES;
    for (int i = 0; i < locations.size(); i++) {
      PartLocation location = locations.get(i);
      if (Arrays.stream(location.holders()).noneMatch(each -> each == reader.incarnation())) {
        fetchedBytes += location.size();
        if (location.partCount() == 0 && location.size() <= room) {
          room -= location.size();
          locations.set(
              i, blocks.findSmall(location.key()).map(location::withValue).orElse(location));
        }
      }
    }
    return new Locations(blocks.encode(locations), fetchedBytes);
  }

  @Override
  public RuntimeFailure returned(PeerId reader, List<MissingCopy> missing) {
    return graph.call(locked -> locked.returned(use, reader, missing));
  }

  @Override
  public void completed(PeerId reader) {
    graph.update(locked -> locked.fetched(use, reader));
  }

  @Override
  public void close() {
    graph.update(locked -> locked.close(use));
    borrowed.forEach(PinnedPart::close);
  }
}
