package io.cusinart.benchmarks.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The processes of a measured system: a member, {@code member INDEX PORTS DIRECTORY}; the driver,
 * {@code driver PORTS DIRECTORY LENGTH-NANOS FORKED-MILLIS VICTIM PIDS}; or a member that runs the
 * counter program, {@code counter INDEX PORTS DIRECTORY LENGTH-NANOS}. Jobs have workers, {@code
 * worker INDEX PORTS DIRECTORY}, and a driver of their own, {@code jobs PORTS DIRECTORY SCENARIOS
 * LENGTH-NANOS SUBMITTER-PORTS}. A member that only reports its view of the cluster is {@code scale
 * INDEX PORTS DIRECTORY}. The driver {@code granularity} has the arguments of {@code driver}. So
 * has {@code state-client}, whose members are {@code state-member INDEX PORTS DIRECTORY}. The
 * driver {@code task-cost} has them too, followed by {@code WARM-ROUNDS}. Lists are
 * comma-separated.
 */
public final class PeerMain {

  /** The line that a {@code state-member} prints when it sees all members. */
  public static final String FORMED = "all members are up";

  /** System property with the process id of the parent; this process exits when the parent does. */
  private static final String PARENT_PID = "cusinart.parent.pid";

  private static final int FAILED = 1;
  private static final int ORPHAN = 75;

  private PeerMain() {}

  /** Runs a member until it is killed, or a driver until it has finished. */
  public static void main(String[] args) {
    exitWithParent();
    try {
      switch (args[0]) {
        case "member" -> {
          loadService(Peer.class).member(parseAddress(Integer.parseInt(args[1]), args[2], args[3]));
          // Waits until it is killed, because some systems have no thread that keeps the JVM alive.
          new CountDownLatch(1).await();
        }
        case "driver", "granularity", "task-cost" -> runDriver(loadService(Peer.class), args);
        case "counter" -> runCounter(loadService(CounterPeer.class), args);
        case "state-member" -> runStateMember(loadService(CounterPeer.class), args);
        case "state-client" -> {
          Duration length = Duration.ofNanos(Long.parseLong(args[3]));
          new StateClientRun(
                  loadService(CounterPeer.class),
                  parseAddress(0, args[1], args[2]),
                  length,
                  PeerMain::send)
              .run();
          finish();
        }
        case "worker" ->
            new JobWorkers(parseAddress(Integer.parseInt(args[1]), args[2], args[3]))
                .serve(loadService(JobPeer.class));
        case "jobs" -> runJobs(loadService(JobPeer.class), args);
        case "scale" -> runScale(loadService(ScalePeer.class), args);
        default -> throw new IllegalArgumentException(String.join(" ", args));
      }
    } catch (Exception failed) {
      // The parent process shows the last lines of a process that has failed.
      System.out.println(failed);
      failed.printStackTrace(System.out);
      Runtime.getRuntime().halt(FAILED);
    }
  }

  private static <T> T loadService(Class<T> service) {
    return ServiceLoader.load(service).findFirst().orElseThrow();
  }

  /** Measures on the first member; the others report the values that they read. */
  private static void runCounter(CounterPeer peer, String[] args) throws Exception {
    MemberAddress address = parseAddress(Integer.parseInt(args[1]), args[2], args[3]);
    if (address.index() > 1) {
      new SharedReadings(address).publishValues(address.index(), peer.join(address));
    }
    new CounterRun(peer, address, Duration.ofNanos(Long.parseLong(args[4])), PeerMain::send).run();
    finish();
  }

  private static void runStateMember(CounterPeer peer, String[] args) throws Exception {
    MemberAddress address = parseAddress(Integer.parseInt(args[1]), args[2], args[3]);
    address.awaitMembers(peer.join(address)::members);
    System.out.println(FORMED);
    new CountDownLatch(1).await();
  }

  private static void runDriver(Peer peer, String[] args) throws Exception {
    MemberAddress address = parseAddress(0, args[1], args[2]);
    var plan =
        new DriverPlan(
            Duration.ofNanos(Long.parseLong(args[3])),
            Long.parseLong(args[4]),
            Integer.parseInt(args[5]),
            splitList(args[6]).map(Long::valueOf).toList());
    switch (args[0]) {
      case "granularity" -> new GranularityRun(peer, address, plan, PeerMain::send).run();
      case "task-cost" ->
          new TaskCostRun(peer, address, plan, PeerMain::send).run(Integer.parseInt(args[7]));
      default -> new DriverRun(peer, address, plan, PeerMain::send).run();
    }
    finish();
  }

  private static void runJobs(JobPeer peer, String[] args) throws Exception {
    var plan =
        new JobsRun.Plan(
            JobScenario.parse(args[3]),
            Duration.ofNanos(Long.parseLong(args[4])),
            splitList(args[5]).map(Integer::valueOf).toList());
    new JobsRun(peer, parseAddress(0, args[1], args[2]), plan, PeerMain::send).run();
    finish();
  }

  private static void runScale(ScalePeer peer, String[] args) throws InterruptedException {
    System.out.println(ScalePeer.DESCRIPTION + peer.description());
    MemberAddress address = parseAddress(Integer.parseInt(args[1]), args[2], args[3]);
    peer.join(address, view -> System.out.println(view.line()));
    new CountDownLatch(1).await();
  }

  private static void finish() {
    send(new DriverMessage.Over());
    System.out.flush();
    // Skips leaving the cluster, which is not measured.
    Runtime.getRuntime().halt(0);
  }

  private static void send(DriverMessage word) {
    System.out.println(word.line());
  }

  /** Parses the arguments {@code PORTS DIRECTORY}. */
  public static MemberAddress parseAddress(int index, String ports, String directory) {
    List<Integer> numbers = splitList(ports).map(Integer::valueOf).toList();
    return new MemberAddress(index, numbers, Path.of(directory));
  }

  private static Stream<String> splitList(String list) {
    return Arrays.stream(list.split(",", -1));
  }

  /** Ends this process when its parent has ended. */
  public static void exitWithParent() {
    Long pid = Long.getLong(PARENT_PID);
    if (pid != null) {
      ProcessHandle.of(pid)
          .ifPresentOrElse(
              parent -> {
                var _ = parent.onExit().thenRun(PeerMain::halt);
              },
              PeerMain::halt);
    }
  }

  private static void halt() {
    Runtime.getRuntime().halt(ORPHAN);
  }
}
