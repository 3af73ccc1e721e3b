package io.cusinart.benchmarks.chat;

import io.cusinart.benchmarks.measure.BenchJvms;
import io.cusinart.benchmarks.measure.Results;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs all rounds of a chat benchmark, one system at a time. Single use; not thread-safe. */
public final class ChatRun {

  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration MEASUREMENT_TIMEOUT = Duration.ofMinutes(10);

  private final ChatPlan plan;
  private final Consumer<String> progress;
  private final Results<ChatRow, ChatSystem> figures = new Results<>();
  private final List<String> loads = new ArrayList<>();
  private final long startedNanos = System.nanoTime();

  /**
   * Creates a run.
   *
   * @param progress receives a line at each step
   */
  public ChatRun(ChatPlan plan, Consumer<String> progress) {
    this.plan = plan;
    this.progress = progress;
  }

  /** Runs all measurements. Blocks. */
  public ChatReport run() {
    for (int round = 1; round <= plan.rounds(); round++) {
      for (ChatSystem system : plan.order(round)) {
        measure(round, system, plan.clients(), 0);
        if (plan.idle() > 0 && system.servers() == 1) {
          measure(round, system, ChatPlan.ACTIVE, plan.idle());
        }
      }
    }
    return new ChatReport(plan, figures, loads);
  }

  private void measure(int round, ChatSystem system, int clients, int idle) {
    String title =
        String.format(
            Locale.ROOT, "round %d, %s, %s", round, system.title(), idle == 0 ? "room" : "crowd");
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    loads.add(String.format(Locale.ROOT, "%s: %.1f", title, load));
    progress.accept(
        String.format(Locale.ROOT, "%6.1f s  %s", (System.nanoTime() - startedNanos) / 1e9, title));
    try (var jvms = new BenchJvms("chat")) {
      List<Integer> ports = FreePorts.pick(system.servers() * 2);
      List<JavaProcess> servers = startServers(jvms, system, ports);
      JavaProcess driver =
          jvms.start(
              JavaCommand.of(ChatDriverMain.class)
                  .plusJvmArgs(plan.driverJvmArgs())
                  .withArgs(
                      Stream.concat(
                              Stream.of(
                                  system != ChatSystem.BARE,
                                  plan.length().toNanos(),
                                  clients,
                                  idle,
                                  servers.getFirst().pid()),
                              ports.stream().limit(system.servers()))
                          .map(Object::toString)
                          .toList()));
      driver.awaitLine(ChatDriverMain.DONE::equals, ChatDriverMain.DONE, MEASUREMENT_TIMEOUT);
      driver.lines().stream()
          .filter(line -> line.startsWith(ChatDriverMain.FIGURE))
          .forEach(line -> addFigure(system, line));
    }
  }

  private void addFigure(ChatSystem system, String line) {
    String[] words = line.split(" ", -1);
    figures.put(ChatRow.valueOf(words[1]), system, Double.parseDouble(words[2]));
  }

  /** Starts the servers. The first half of the ports is for clients, the other half for nodes. */
  private List<JavaProcess> startServers(BenchJvms jvms, ChatSystem system, List<Integer> ports) {
    var servers = new ArrayList<JavaProcess>();
    for (int i = 0; i < system.servers(); i++) {
      JavaProcess server = jvms.start(command(system, i, ports));
      // The first server must be up before the others start, because it forms the cluster.
      server.awaitLine(ChatServerMain.UP::equals, ChatServerMain.UP, START_TIMEOUT);
      servers.add(server);
    }
    return servers;
  }

  private JavaCommand command(ChatSystem system, int server, List<Integer> ports) {
    String port = ports.get(server).toString();
    if (system == ChatSystem.BARE) {
      return JavaCommand.of(BareServerMain.class).plusJvmArgs(plan.serverJvmArgs()).withArgs(port);
    }
    int first = system.servers();
    var args = new ArrayList<>(List.of("w" + server, port, ports.get(first + server).toString()));
    if (server > 0) {
      args.add("127.0.0.1:" + ports.get(first));
    }
    return JavaCommand.of(ChatServerMain.class).plusJvmArgs(plan.serverJvmArgs()).withArgs(args);
  }
}
