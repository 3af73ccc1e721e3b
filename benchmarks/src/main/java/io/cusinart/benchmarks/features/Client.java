package io.cusinart.benchmarks.features;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.Cusinart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ways in which a workload reaches the cluster. Thread-safe.
 *
 * @param node a thin client
 * @param launcher the path of the {@code cusinart} command
 */
record Client(Cusinart node, String launcher) {

  ExecutionEngine engine() {
    return node.engine();
  }

  <T> T service(Class<T> type) {
    return node.services().service(type);
  }

  /** Runs a {@code cusinart} command to its end. */
  void cusinart(String... arguments) throws IOException, InterruptedException {
    exec(Stream.concat(Stream.of(launcher), Stream.of(arguments)).toArray(String[]::new));
  }

  /** Runs a program to its end, in the directory of the cluster. */
  static void exec(String... words) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new MeasurementFailure(List.of(words) + " failed: " + output);
    }
  }
}
