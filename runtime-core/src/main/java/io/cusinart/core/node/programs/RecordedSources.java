package io.cusinart.core.node.programs;

import io.cusinart.core.code.LoadedBuild;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.blocks.PinnedPart;
import io.cusinart.core.operator.debug.TaskRecorder;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.SharedValues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Finds the data of a running task on its worker, so that it can be replayed. Thread-safe. */
record RecordedSources(KernelServices kernel, SharedValues shared, ProgramLifecycle programs)
    implements TaskRecorder.Sources {

  @Override
  public Map<Long, Object> sharedValuesOf(TaskSnapshot task, UserObjectCodec codec) {
    MembershipView view = kernel.membership().now();
    Set<String> owners =
        LongStream.of(task.id().submitter(), programOf(task))
            .boxed()
            .flatMap(incarnation -> view.member(incarnation).stream())
            .map(PeerId::toString)
            .collect(Collectors.toSet());
    return shared.cachedValues(owners, codec);
  }

  @Override
  public List<PinnedPart> resultsOf(TaskSnapshot task) {
    Payload locations = task.request().originOrNone().inputs();
    return locations == null
        ? List.of()
        : kernel.service(BlockService.class).findLoaded(locations.bytes());
  }

  @Override
  public ProgramEnvironment environmentOf(TaskSnapshot task) {
    return task.build() instanceof LoadedBuild build
        ? BuildEnvironment.of(build.loader()).passed()
        : programs.fetchedEnvironmentOf(programOf(task));
  }

  private static long programOf(TaskSnapshot task) {
    return task.request().originOrNone().programOf(task.id());
  }
}
