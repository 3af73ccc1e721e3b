package io.cusinart.chat.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Target;
import io.cusinart.chat.Talker;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Chat while a server crashes and the network splits, with real processes. {@code
 * ChatSimulationTest} has more faults and orders. Each test leaves three running servers.
 */
@Tag("slow")
final class ChatFaultsIT {

  private static final int LINES = 100;

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER =
      ClusterExtension.processes(3).withBeside(ChatOnWorker.class);

  private final List<Talker> talkers = new ArrayList<>();

  /** Returns the port for users of a server, which must not be isolated. */
  private static int port(String worker) {
    return CLUSTER
        .engine()
        .submit(new ChatOnWorker.Port(), 0, options -> options.withTarget(Target.node(worker)))
        .join();
  }

  private Talker connect(int port, String name) throws IOException {
    Talker talker = Talker.connect(port);
    talkers.add(talker);
    talker.write(name);
    talker.readsUntil("*** %s has connected".formatted(name));
    return talker;
  }

  @BeforeEach
  void awaitAllServers() {
    CLUSTER.awaitMembers(3);
  }

  @AfterEach
  void leave() throws IOException {
    for (Talker each : talkers) {
      each.close();
    }
    talkers.clear();
  }

  /** Writes a hundred numbered lines a second until it is closed. */
  private static final class NumberWriter implements AutoCloseable {
    private final ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    private int next;

    NumberWriter(Talker talker) {
      var _ =
          thread.scheduleAtFixedRate(
              () -> talker.write(String.valueOf(next++)), 0, 10, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      thread.close();
    }
  }

  /** Asserts that no number of any sender is missing, and returns the last number of each. */
  private static Map<String, Integer> assertConsecutive(List<String> lines) {
    Map<String, Integer> last = new HashMap<>();
    for (String line : lines) {
      if (line.startsWith("<")) {
        String sender = line.substring(1, line.indexOf('>'));
        int number = Integer.parseInt(line.substring(line.indexOf(": ") + 2));
        Integer before = last.put(sender, number);
        assertThat(number).as(line).isEqualTo(before == null ? number : before + 1);
      }
    }
    return last;
  }

  /** Fails if a server that does not reconnect is never removed. */
  @Test
  void usersOfOtherServersMissNoLineWhenAServerCrashes() throws IOException {
    Talker ann = connect(port("worker-1"), "ann");
    Talker bob = connect(port("worker-2"), "bob");
    Talker _ = connect(port("worker-3"), "cat");
    ann.readsUntil("*** cat has connected");
    bob.readsUntil("*** cat has connected");
    Talker again = Talker.connect(port("worker-2"));
    talkers.add(again);
    try (var _ = new NumberWriter(ann);
        var _ = new NumberWriter(bob)) {
      CLUSTER.crash("worker-3");
      List<String> lines = ann.readsUntil("*** cat has disconnected");
      again.write("cat");
      lines.addAll(ann.readsUntil("*** cat has connected"));
      again.write("/quit");
      lines.addAll(ann.readsUntil("*** cat has disconnected"));
      CLUSTER.await("more", () -> lines.addAll(ann.rest()) && lines.size() > 4 * LINES);

      assertThat(assertConsecutive(lines)).containsOnlyKeys("ann", "bob");
      assertThat(lines).noneMatch(line -> line.contains("ann has") || line.contains("bob has"));
    }
    CLUSTER.restart("worker-3");
    CLUSTER.awaitMembers(3);
    Talker dan = connect(port("worker-3"), "dan");
    ann.readsUntil("*** dan has connected");
    dan.write("/tell ann back");
    ann.readsUntil("*dan*: back");
  }

  /** X3, X9. Fails if two users keep a name that both took during the partition. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void partitionHealsWithOneNoticePerUser() throws IOException {
    int here = port("worker-1");
    int there = port("worker-3");
    Talker eve = connect(here, "eve");
    Talker fay = connect(there, "fay");
    eve.readsUntil("*** fay has connected");

    CLUSTER.isolate("worker-3");
    eve.readsUntil("*** fay has disconnected");
    fay.readsUntil("*** eve has disconnected");
    Talker first = connect(here, "gus");
    Talker second = connect(there, "gus");
    fay.write("alone");
    fay.readsUntil("<fay>: alone");
    CLUSTER.awaitRemoved("worker-3");
    CLUSTER.heal();

    List<String> eves = eve.readsUntil("*** fay has connected");
    fay.readsUntil("*** eve has connected");
    second.readsUntil(
        "*** the name gus belongs to somebody on worker-1 who had it before you, choose another");
    second.write("hal");
    eves.addAll(eve.readsUntil("*** hal has connected"));
    first.readsUntil("*** hal has connected");
    assertThat(eves).containsExactly("*** gus has connected");
    IntStream.range(0, LINES).forEach(i -> fay.write(String.valueOf(i)));
    List<String> lines = eve.readsUntil("<fay>: %d".formatted(LINES - 1));
    assertThat(lines).hasSize(LINES - 1);
    assertConsecutive(lines);
  }
}
