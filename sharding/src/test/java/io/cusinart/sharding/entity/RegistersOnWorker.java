package io.cusinart.sharding.entity;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.TextRegister.Command;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Declares stored and in-memory registers on each worker, and lets a test call them from there. */
public final class RegistersOnWorker implements Consumer<Cusinart> {

  private static volatile @Nullable EntityType<Command, String> stored;

  @Override
  public void accept(Cusinart node) {
    Entities entities = Entities.open(node.services());
    stored = entities.stored("stored", TextRegister.EMPTY);
    entities.inMemory("memory", TextRegister.EMPTY);
  }

  /** Asks a stored register from the worker that runs the task. */
  record AskStored(String id) implements DistributedComputation<Command, String> {

    @Override
    public String execute(Command command, TaskContext context) {
      return Stages.join(Objects.requireNonNull(stored).ask(id, command));
    }

    @Override
    public ComputationCost estimateCost(Command command) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }
}
