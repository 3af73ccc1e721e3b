package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.testkit.nodes.Job;
import io.cusinart.testkit.nodes.ViewReport;
import io.cusinart.testkit.nodes.WorkerMain;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Worker nodes in their own JVMs, which can be killed, paused and restarted with the same name and
 * port. Not thread-safe.
 *
 * <p>Counts the lines that workers have printed about jobs, including those of killed workers.
 * Lines with {@linkplain ViewReport reports} are only for listeners of the processes.
 */
final class Workers implements AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  /** Exit status of a JVM that was ended by SIGTERM. */
  private static final int TERMINATED = 143;

  private final ProcessGroup group = ProcessGroup.open();
  private final FaultTrace trace;
  private final Function<String, Site> sites;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, JavaProcess> processes = new TreeMap<>();
  private final List<JavaProcess> everStarted = new ArrayList<>();
  private final Map<String, AtomicInteger> lines = new ConcurrentHashMap<>();

  /**
   * The network location of a worker.
   *
   * @param host the address that the worker binds and at which others reach it
   * @param settle adapts the command to that location
   */
  record Site(String host, UnaryOperator<JavaCommand> settle) {}

  private Workers(FaultTrace trace, Function<String, Site> sites) {
    this.trace = trace;
    this.sites = sites;
  }

  /** Starts w1, which forms the cluster, and then the others concurrently. Blocks. */
  static Workers start(int count, FaultTrace trace) {
    return start(count, trace, _ -> List.of());
  }

  /** Starts workers with JVM arguments that depend on the name. Blocks. */
  static Workers start(int count, FaultTrace trace, Function<String, List<String>> jvmArgs) {
    return start(FreePorts.pick(count), trace, jvmArgs);
  }

  /** Starts workers at these ports, in the order of their names. Blocks. */
  static Workers start(
      List<Integer> ports, FaultTrace trace, Function<String, List<String>> jvmArgs) {
    return startAt(
        ports,
        trace,
        name -> new Site("127.0.0.1", command -> command.plusJvmArgs(jvmArgs.apply(name))));
  }

  /** Starts workers at locations that depend on the name. Blocks. */
  static Workers startAt(int count, FaultTrace trace, Function<String, Site> sites) {
    return startAt(FreePorts.pick(count), trace, sites);
  }

  private static Workers startAt(
      List<Integer> ports, FaultTrace trace, Function<String, Site> sites) {
    var workers = new Workers(trace, sites);
    for (int i = 1; i <= ports.size(); i++) {
      workers.ports.put("w" + i, ports.get(i - 1));
    }
    try {
      workers.launch("w1", List.of());
      workers.awaitUp("w1");
      List<String> rest = workers.names().stream().skip(1).toList();
      rest.forEach(name -> workers.launch(name, List.of(workers.address("w1"))));
      rest.forEach(workers::awaitUp);
      return workers;
    } catch (RuntimeException failed) {
      workers.close();
      throw failed;
    }
  }

  List<String> names() {
    return List.copyOf(ports.keySet());
  }

  List<String> addresses() {
    return names().stream().map(this::address).toList();
  }

  /**
   * Kills a worker with SIGKILL and restarts it. Blocks until the exit, but not until it is up
   * again.
   */
  void killAndRestart(String name) {
    JavaProcess victim = process(name);
    victim.kill();
    victim.awaitExit(EXIT_TIMEOUT);
    trace.event("killed %s (pid %d)".formatted(name, victim.pid()));
    restart(name);
  }

  /**
   * Ends a worker with SIGTERM and returns how long that took. The worker is not restarted. Blocks.
   */
  Duration terminate(String name, Duration limit) {
    JavaProcess victim = process(name);
    long startNanos = System.nanoTime();
    victim.terminate();
    int status = victim.awaitExit(limit);
    Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
    trace.event("terminated %s, %d ms, status %d".formatted(name, took.toMillis(), status));
    assertThat(status).as("exit status of %s", victim).isEqualTo(TERMINATED);
    return took;
  }

  /** Restarts a worker with its name and port. Does not wait until it is up. */
  void startAgain(String name) {
    restart(name);
  }

  /** Starts another process that ends together with the workers. */
  JavaProcess startBeside(JavaCommand command) {
    return group.start(command);
  }

  void pause(String name) {
    process(name).pause();
    trace.event("paused %s".formatted(name));
  }

  void resume(String name) {
    process(name).resume();
    trace.event("resumed %s".formatted(name));
  }

  /** Restarts all workers that have ended because the cluster removed them. */
  void restartTheRemoved() {
    for (String name : names()) {
      JavaProcess process = process(name);
      if (!process.alive()) {
        int status = process.awaitExit(EXIT_TIMEOUT);
        assertThat(status).as("exit status of %s", process).isEqualTo(WorkerMain.REMOVED);
        trace.event("%s was removed and has ended".formatted(name));
        restart(name);
      }
    }
  }

  // Its seeds do not include itself: a node that is its own first seed forms a new cluster if the
  // others are slow to reply.
  private void restart(String name) {
    launch(name, names().stream().filter(each -> !each.equals(name)).map(this::address).toList());
  }

  private void launch(String name, List<String> seeds) {
    Site site = sites.apply(name);
    JavaCommand command =
        WorkerMain.command(name, port(name), seeds, List.of("-Dcusinart.node.host=" + site.host()));
    JavaProcess process = group.start(site.settle().apply(command));
    process.onLine(line -> onLine(name, line));
    processes.put(name, process);
    everStarted.add(process);
  }

  private void onLine(String name, String line) {
    if (ViewReport.isLine(line)) {
      return;
    }
    lines.computeIfAbsent(line, _ -> new AtomicInteger()).incrementAndGet();
    if (!line.startsWith(Job.STARTED) && !line.startsWith(Job.ENDED)) {
      trace.event(name + " says " + line);
    }
  }

  void awaitUp(String name) {
    String line = WorkerMain.upLine(name);
    process(name).awaitLine(said -> said.startsWith(line), line, START_TIMEOUT);
  }

  /** Returns how often this line was printed by any worker, including earlier processes. */
  int printed(String line) {
    AtomicInteger count = lines.get(line);
    return count == null ? 0 : count.get();
  }

  /**
   * Tests if any worker, including earlier processes, has printed a line that contains this text.
   */
  boolean printedAny(String part) {
    return lines.keySet().stream().anyMatch(line -> line.contains(part));
  }

  /**
   * Returns how many lines with this text were printed by all workers, including earlier processes.
   */
  int printedWith(String part) {
    return lines.entrySet().stream()
        .filter(each -> each.getKey().contains(part))
        .mapToInt(each -> each.getValue().get())
        .sum();
  }

  private String address(String name) {
    return sites.apply(name).host() + ":" + port(name);
  }

  int port(String name) {
    return ports.getOrDefault(name, 0);
  }

  JavaProcess process(String name) {
    JavaProcess process = processes.get(name);
    if (process == null) {
      throw new IllegalArgumentException("no worker " + name + " among " + names());
    }
    return process;
  }

  /** Returns the processes that have not exited. */
  List<JavaProcess> alive() {
    return everStarted.stream().filter(JavaProcess::alive).toList();
  }

  /** Ends all workers. Blocks. */
  @Override
  public void close() {
    group.close();
  }
}
