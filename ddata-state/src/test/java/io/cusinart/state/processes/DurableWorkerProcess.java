package io.cusinart.state.processes;

import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.ParentWatch;
import io.cusinart.state.ReplicatedState;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A single worker that writes durable names, started with {@code NAME PORT FIRST}. It prints the
 * numbers of the names on its disk, then writes one name after the other from number {@code FIRST}
 * on, and prints the result of each.
 */
final class DurableWorkerProcess {

  static final String FOUND = "found ";
  static final String KEPT = "kept ";
  static final String REFUSED = "refused ";

  private static final int MAX_NAMES = 2_000;
  private static final long PAUSE_MILLIS = 5;

  /** Close to the maximum size, to fill up a disk soon. */
  private static final String VALUE = "x".repeat(15_000);

  private final StateManager state;
  private int next;

  private DurableWorkerProcess(StateManager state, int first) {
    this.state = state;
    this.next = first;
  }

  /** Starts the node, which ends with the process. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults().withName(args[0]).withPort(Integer.parseInt(args[1])));
    var worker =
        new DurableWorkerProcess(
            ReplicatedState.start(node).with(StateOptions.DEFAULT.onDisk()),
            Integer.parseInt(args[2]));
    worker.awaitDisk();
    System.out.println(FOUND + worker.found());
    var _ =
        Executors.newSingleThreadScheduledExecutor()
            .scheduleWithFixedDelay(worker::writeNext, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns a name of more than 600 bytes, with a character from each plane of Unicode. */
  private static String nameOf(int number) {
    String planes =
        IntStream.rangeClosed(0, 16)
            .mapToObj(plane -> Character.toString((plane << 16) + 0x1234))
            .collect(Collectors.joining());
    return number + planes.repeat(10);
  }

  /** Waits for the first write, which completes, even if it fails, after the disk was read. */
  private void awaitDisk() {
    state.flag("started").enable().handle((_, _) -> true).toCompletableFuture().join();
  }

  private String found() {
    return IntStream.range(0, MAX_NAMES)
        .filter(each ->
            state.<String>lwwRegister(nameOf(each)).get().toCompletableFuture().join().isPresent())
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(" "));
  }

  private void writeNext() {
    int number = next++;
    try {
      state.<String>lwwRegister(nameOf(number)).set(VALUE).toCompletableFuture().join();
      System.out.println(KEPT + number);
    } catch (CompletionException refused) {
      System.out.println(REFUSED + number + " " + refused.getCause());
    }
  }
}
