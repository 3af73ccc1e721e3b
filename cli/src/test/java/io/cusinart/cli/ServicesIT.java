package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateOptions;
import io.cusinart.cli.admin.ShardList;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.HostPort;
import io.cusinart.kvs.KvsClient;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.sharding.entity.EntityType;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster under {@code up} that runs tasks and all built-in services. */
@Tag("slow")
final class ServicesIT {

  private static final Consistency MAJORITY = Consistency.majority(Duration.ofSeconds(10));

  record Total(long sum) implements Entity<Total, Long, Long> {

    @Override
    public Next<Total, Long> on(Long more) {
      return save(new Total(sum + more), sum + more);
    }
  }

  /** Records its input, idempotently, in a set, an entity and the store. */
  record Update() implements DistributedComputation<Integer, Integer> {

    @Override
    public Integer execute(Integer number, TaskContext task) {
      numbers(task).blocking().add(number);
      var _ = totals(task).ask("all", 1L, "update-" + number).join();
      task.service(KvsClient.class).asMap().put("task-" + number, "done");
      return number;
    }
  }

  /** Returns the size of the set and the sum of the entity. */
  record Read() implements DistributedComputation<String, List<Long>> {

    @Override
    public List<Long> execute(String unused, TaskContext task) {
      return List.of(
          (long) numbers(task).blocking().get().size(), totals(task).ask("all", 0L).join());
    }
  }

  /** Computes until it is cancelled. */
  record Spin(boolean blocking) implements DistributedComputation<Integer, Integer> {

    @Override
    public Integer execute(Integer number, TaskContext task) {
      while (!task.cancelled()) {
        Thread.onSpinWait();
      }
      return number;
    }

    @Override
    public ComputationCost estimateCost(Integer number) {
      return blocking ? ComputationCost.UNKNOWN.asBlocking() : ComputationCost.UNKNOWN;
    }
  }

  private static ORSet<Integer> numbers(TaskContext task) {
    return task.state().with(StateOptions.DEFAULT.onDisk()).<Integer>orSet("n").at(MAJORITY);
  }

  private static EntityType<Long, Long> totals(TaskContext task) {
    return task.service(Entities.class).stored("total", new Total(0));
  }

  /** A connection to a service of a node, on which lines are exchanged. */
  private record Lines(Socket socket, BufferedReader in) implements AutoCloseable {

    static Lines open(NodeStatus node, String service) throws IOException {
      HostPort address = HostPort.of(requireNonNull(node.services().get(service)));
      var socket = new Socket(address.host(), address.port());
      socket.setSoTimeout(60_000);
      return new Lines(
          socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)));
    }

    void send(String line) throws IOException {
      socket.getOutputStream().write((line + "\r\n").getBytes(UTF_8));
    }

    void await(String part) {
      assertThat(in.lines().anyMatch(line -> line.contains(part))).as(part).isTrue();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static void update(Cusinart client, int number) {
    Awaitility.await()
        .atMost(UpProcess.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> client.engine().submit(new Update(), number).join() == number);
  }

  private static void assertServes(UpProcess up, Cusinart client, long updates) throws IOException {
    assertThat(client.engine().submit(new Read(), "").join()).containsExactly(updates, updates);
    try (var redis = Lines.open(up.nodes().getLast(), "kvs");
        var ada = Lines.open(up.nodes().getFirst(), "chat");
        var bob = Lines.open(up.nodes().getLast(), "chat")) {
      redis.send("DBSIZE");
      assertThat(redis.in().readLine()).isEqualTo(":" + updates);
      ada.send("ada" + updates);
      ada.await("ada" + updates + " has connected");
      bob.send("bob" + updates);
      ada.await("bob" + updates + " has connected");
      bob.send("hello");
      ada.await("hello");
    }
  }

  @Test
  void servicesKeepTheirPortsAndTheirDataAcrossARestart(@TempDir Path directory)
      throws IOException {
    Map<String, String> addresses;
    try (var up = new UpProcess(directory, 1, "node.services = ['chat']", "--service", "kvs");
        Cusinart client = up.startClient()) {
      addresses = up.nodes().getFirst().services();
      assertThat(addresses)
          .containsOnlyKeys("kvs", "chat")
          .allSatisfy((_, address) -> assertThat(address).startsWith("127.0.0.1:"));
      up.awaitLine("node-1 serves kvs at " + addresses.get("kvs"));
      update(client, 0);
      assertServes(up, client, 1);
      assertThat(up.run("events").out()).contains("the service entities has started");
    }
    try (var up = new UpProcess(directory, 1, "", "--service", "chat");
        Cusinart client = up.startClient()) {
      assertThat(up.nodes().getFirst().services())
          .containsExactly(Map.entry("chat", requireNonNull(addresses.get("chat"))));
      assertThat(client.engine().submit(new Read(), "").join()).containsExactly(1L, 1L);
      assertThatThrownBy(() -> client.engine().submit(new Update(), 0).join())
          .hasMessageContaining("start the nodes with --service kvs");

      assertThat(up.run("ctl set Chat::MaxConnections 1").status()).isZero();
      try (var first = Lines.open(up.nodes().getFirst(), "chat")) {
        first.await("What is your name");
        try (var second = Lines.open(up.nodes().getFirst(), "chat")) {
          second.await("this server is full (1 connections)");
        }
      }
    }
  }

  @Test
  @Tag("long")
  void nothingIsLostThroughAKillAndGrowingAndShrinking(@TempDir Path directory) throws IOException {
    try (var up = new UpProcess(directory, 3, "", "--service", "kvs", "--service", "chat");
        Cusinart client = up.startClient()) {
      var updates = new AtomicInteger();
      update(client, updates.getAndIncrement());
      up.injectFault("kill", "node-2");
      updateUntil(client, updates, () -> up.nodes().get(1).restarts() > 0 && allUp(up, 3));
      assertServes(up, client, updates.get());
      for (int nodes : List.of(5, 3)) {
        assertThat(up.run("ctl set Cluster::Nodes " + nodes).status()).isZero();
        updateUntil(client, updates, () -> allUp(up, nodes));
        assertServes(up, client, updates.get());
      }
    }
  }

  private static boolean allUp(UpProcess up, int count) {
    List<NodeStatus> nodes = up.nodes();
    return nodes.size() == count
        && nodes.stream().allMatch(each -> each.state() == NodeStatus.State.UP);
  }

  private static void updateUntil(Cusinart client, AtomicInteger updates, BooleanSupplier done) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> {
          update(client, updates.getAndIncrement());
          return done.getAsBoolean();
        });
  }

  @Test
  @Tag("long")
  void saturatedTaskPoolsCauseNoElection(@TempDir Path directory) throws IOException {
    String toml = "execution = {cpu-threads = 2, blocking-threads = 4}";
    try (var up = new UpProcess(directory, 3, toml, "--service", "kvs");
        Cusinart client = up.startClient()) {
      up.awaitOutput("status", "12 of 12 complete", "node-1 leads 4", "node-2 leads 4");
      List<Long> terms = termsOf(up);
      Options minute = Options.DEFAULT.withTimeout(Duration.ofMinutes(1));

      var tasks = new ArrayList<TaskHandle<Integer>>();
      for (NodeStatus node : up.nodes()) {
        for (int i = 0; i < 6; i++) {
          tasks.add(
              client
                  .engine()
                  .submit(new Spin(i >= 2), i, minute.withTarget(Target.node(node.name()))));
        }
      }
      tasks.forEach(
          each -> assertThat(Stages.join(each.outcome()).receipt().attempts()).hasSize(1));

      assertThat(termsOf(up)).isEqualTo(terms);
    }
  }

  private static List<Long> termsOf(UpProcess up) {
    return Stream.of(ShardList.parse(up.run("shards --json").out(), ShardStatus[].class))
        .map(ShardStatus::term)
        .toList();
  }
}
