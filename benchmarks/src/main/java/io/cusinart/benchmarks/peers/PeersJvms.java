package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import io.cusinart.benchmarks.harness.DriverMessage;
import io.cusinart.benchmarks.harness.JobScenario;
import io.cusinart.benchmarks.harness.JobWorkers;
import io.cusinart.benchmarks.harness.PeerMain;
import io.cusinart.benchmarks.harness.TaskKind;
import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The processes of one system: its members and the driver. Single use; not thread-safe. Closing it
 * stops all processes and deletes their files.
 */
final class PeersJvms implements AutoCloseable {

  /** Timeout of a driver process, longer than all its own timeouts together. */
  static final Duration TIMEOUT = Duration.ofMinutes(15);

  /** The delay of the packaged systemd unit. */
  private static final int RESTART_DELAY_SECONDS = 2;

  private final BenchJvms jvms = new BenchJvms("peers");
  private final List<JavaProcess> members = new ArrayList<>();
  private final ExecutorService launchers = Executors.newVirtualThreadPerTaskExecutor();
  private final CompletableFuture<Boolean> firstUp = new CompletableFuture<>();
  private final PeersPlan plan;
  private final BenchmarkedSystem system;
  private final List<String> driverJvmArgs;
  private boolean closed;

  PeersJvms(PeersPlan plan, BenchmarkedSystem system, List<String> driverJvmArgs) {
    this.plan = plan;
    this.system = system;
    this.driverJvmArgs = driverJvmArgs;
  }

  /** Starts all processes of a round, and returns the one that measures. Blocks. */
  JavaProcess startAll(int round) {
    return switch (plan.suite()) {
      case TASKS -> startDriver("driver", pickPorts(), round);
      case TASK_COST -> startDriver("task-cost", pickPorts(), round);
      case GRANULARITY -> startDriver("granularity", pickPorts(), round);
      case STATE -> startCounters(pickPorts());
      case STATE_CLIENTS, STATE_GROWTH -> startDriver("state-client", pickPorts(), round);
      case JOBS -> startJobs();
    };
  }

  /**
   * Waits for the last message of the process that measures. Blocks.
   *
   * @throws ProcessFailure if the process ends before, with the last lines of the members
   */
  void awaitLastMessage(JavaProcess measuring) {
    Duration timeout =
        plan.scenarios().stream()
            .map(scenario -> scenario.timeout(plan.length()))
            .reduce(TIMEOUT, Duration::plus);
    try {
      measuring.awaitLine(new DriverMessage.Over().line()::equals, "its last message", timeout);
    } catch (ProcessFailure failed) {
      throw new ProcessFailure(failed.getMessage() + jvms.lastLines(), failed);
    }
  }

  private String pickPorts() {
    return join(FreePorts.pick(1 + plan.setup().members()));
  }

  /** Starts the workers and then the driver, which submits the jobs. */
  private JavaProcess startJobs() {
    int nodes = 1 + JobScenario.WORKERS;
    List<Integer> free = FreePorts.pick(nodes + JobScenario.MAX_SUBMITTERS);
    String ports = join(free.subList(0, nodes));
    for (int i = 1; i <= JobScenario.WORKERS; i++) {
      String number = Integer.toString(i);
      JavaCommand command =
          commandOf("worker-" + i, false, own -> List.of("worker", number, ports, own));
      var workers =
          new JobWorkers(PeerMain.parseAddress(i, ports, directoryOf("worker-" + i).toString()));
      boolean restarts = i == JobScenario.WORKERS && plan.scenarios().contains(JobScenario.RESTART);
      if (plan.usesLauncher(system)) {
        launchWorker(workers, command, restarts);
      } else {
        members.add(startWorker(command, restarts));
      }
    }
    if (plan.usesLauncher(system)) {
      // `submit` needs a node that is up.
      awaitFirstWorker();
    }
    return start(
        "driver",
        true,
        own ->
            List.of(
                "jobs",
                ports,
                own,
                join(plan.scenarios()),
                Long.toString(plan.length().toNanos()),
                join(free.subList(nodes, free.size()))));
  }

  private JavaProcess startWorker(JavaCommand command, boolean restarts) {
    JavaProcess worker = jvms.start(command);
    if (restarts) {
      restartAfter(worker, () -> jvms.start(command));
    }
    return worker;
  }

  /** Starts and stops a worker's process whenever the driver asks it to join or to leave. */
  private void launchWorker(JobWorkers workers, JavaCommand command, boolean restarts) {
    Supplier<JobWorkers.Joined> start =
        () -> {
          JavaProcess node = jvms.start(command);
          if (restarts) {
            restartAfter(node, () -> launchWorker(workers, command, false));
          }
          LaunchedPeer.awaitUp(node);
          firstUp.complete(true);
          return new JobWorkers.Joined(node.pid(), () -> LaunchedPeer.stop(node));
        };
    var _ =
        launchers.submit(() -> {
          try {
            workers.serve(start);
          } catch (IOException | InterruptedException | RuntimeException ended) {
            // After the first start, the driver reports a worker that is missing.
            firstUp.completeExceptionally(ended);
          }
        });
  }

  private void awaitFirstWorker() {
    try {
      firstUp.join();
    } catch (CompletionException failed) {
      throw new ProcessFailure("no worker has started: " + failed.getCause(), failed);
    }
  }

  private void restartAfter(JavaProcess worker, Runnable restart) {
    var _ =
        worker
            .onExit()
            .thenRunAsync(
                () -> runUnlessClosed(restart),
                CompletableFuture.delayedExecutor(RESTART_DELAY_SECONDS, TimeUnit.SECONDS));
  }

  private synchronized void runUnlessClosed(Runnable action) {
    if (!closed) {
      action.run();
    }
  }

  /**
   * Starts the members, which all run the counter program, and returns the first one, which
   * measures.
   */
  private JavaProcess startCounters(String ports) {
    String length = Long.toString(plan.length().toNanos());
    for (int i = 1; i <= plan.setup().members(); i++) {
      String number = Integer.toString(i);
      members.add(
          start("member-" + i, false, own -> List.of("counter", number, ports, own, length)));
    }
    return members.getFirst();
  }

  /** Starts the members and then the driver, which measures. */
  private JavaProcess startDriver(String role, String ports, int round) {
    long forkedMillis = System.currentTimeMillis();
    boolean state = role.equals("state-client");
    String member = state ? "state-member" : "member";
    for (int i = 1; i <= plan.setup().members(); i++) {
      String number = Integer.toString(i);
      members.add(start("member-" + i, false, own -> List.of(member, number, ports, own)));
    }
    if (plan.usesLauncher(system)) {
      members.forEach(LaunchedPeer::awaitUp);
    } else if (state) {
      members.forEach(each -> each.awaitLine(PeerMain.FORMED::equals, "all members", TIMEOUT));
    }
    String pids = join(members.stream().map(JavaProcess::pid).toList());
    return start(
        "driver",
        true,
        own ->
            List.of(
                role,
                ports,
                own,
                Long.toString(plan.length().toNanos()),
                Long.toString(forkedMillis),
                Integer.toString(plan.victim(round)),
                pids,
                Integer.toString(plan.warmRounds(round))));
  }

  /** Creates the arguments of a process, given its directory. */
  @FunctionalInterface
  private interface Arguments {
    List<String> create(String directory);
  }

  private JavaProcess start(String name, boolean driver, Arguments arguments) {
    return jvms.start(commandOf(name, driver, arguments));
  }

  private JavaCommand commandOf(String name, boolean driver, Arguments arguments) {
    try {
      Path own = Files.createDirectory(directoryOf(name));
      List<String> words = arguments.create(own.toString());
      boolean growth = driver && plan.suite() == BenchmarkSuite.STATE_GROWTH;
      JavaCommand command =
          plan.usesLauncher(system)
              ? LaunchedPeer.command(plan.launcher(system), words)
              : JavaCommand.of(growth ? StateGrowthMain.class : PeerMain.class)
                  .withClassPath(system.classPath(plan.home()))
                  .withArgs(words);
      return command
          .withName(system.title() + " " + name)
          .plusJvmArgs(plan.setup().jvmArgs())
          .plusJvmArgs(system.moreJvmArgs())
          .plusJvmArgs(driver ? driverJvmArgs : List.of())
          .plusJvmArgs("-D%s=%s".formatted(TaskKind.IN_DRIVER, driver))
          .withDirectory(own);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private Path directoryOf(String process) {
    return jvms.directory().resolve(process);
  }

  private static String join(List<?> list) {
    return list.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  @Override
  public synchronized void close() {
    closed = true;
    launchers.shutdownNow();
    jvms.close();
    launchers.close();
  }
}
