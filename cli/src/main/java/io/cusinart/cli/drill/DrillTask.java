package io.cusinart.cli.drill;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * A task that waits briefly and then appends its number to a file, which shows how often it has run
 * whatever the engine reports.
 *
 * @param runsFile an existing file on the machine of all nodes
 */
record DrillTask(String runsFile) implements DistributedComputation<Integer, Integer> {

  static final Duration RUN_TIME = Duration.ofMillis(50);

  @Override
  public Integer execute(Integer number, TaskContext context)
      throws IOException, InterruptedException {
    Thread.sleep(RUN_TIME);
    Files.writeString(Path.of(runsFile), number + "\n", StandardOpenOption.APPEND);
    return number;
  }

  @Override
  public ComputationCost estimateCost(Integer number) {
    return ComputationCost.LIGHT.asBlocking();
  }
}
