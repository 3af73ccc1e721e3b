import com.typesafe.config.ConfigFactory;
import io.cusinart.api.*;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.actors.*;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.*;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.*;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.log.*;
import java.io.*;
import java.net.*;
import java.nio.charset.StandardCharsets;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;

/** Uses peer actors, cancels tasks, repeats a record, and stores values near their limits. */
public class ActorsAndCancellation {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  static final ZonedDateTime FIRST = ZonedDateTime.parse("2027-01-04T09:00+01:00[Europe/Berlin]");
  static final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  static final AtomicInteger runs = new AtomicInteger();

  /** Collects words, and sends the clients of its port the lengths of their lines. */
  public static class Words extends PeerActor<Words.Message> {
    sealed interface Message {}

    record Add(String word) implements Message {}

    record Join(ReplyTo<String> replyTo) implements Message {}

    record Fail(ReplyTo<String> replyTo) implements Message {}

    final List<String> words = new ArrayList<>();
    final CompletableFuture<PeerId> other = new CompletableFuture<>();

    public Words() {
      super("words", Message.class);
    }

    @Override
    protected void onStart(KernelServices node) {
      listen("127.0.0.1", 0, this::serve);
    }

    void serve(LineConnection client) {
      for (String line = client.readLine(); !line.equals("quit"); line = client.readLine()) {
        client.send("" + line.length());
      }
      client.send("goodbye");
      client.close();
      events.add("" + client.readLine());
    }

    @Override
    protected void onPeerUp(PeerId peer) {
      if (!peer.equals(self())) {
        other.complete(peer);
      }
    }

    @Override
    protected void receive(PeerId from, Message message) {
      switch (message) {
        case Add(String word) -> words.add(word);
        case Join(ReplyTo<String> replyTo) -> reply(replyTo, String.join(" ", words));
        case Fail _ -> throw new IllegalStateException("out of words");
      }
    }
  }

  public static void main(String[] args) {
    try (var cluster = Cusinart.local(2)) {
      useActors(cluster.nodes());
    }
    try (var worker = startWorker("kvs", "log")) {
      KvsMap map = worker.services().service(KvsClient.class).asMap();
      CommitLogs logs = worker.services().service(CommitLogs.class);
      Cases.whenStarted(map::size);
      Cases.whenStarted(() -> logs.create("orders"));
      Cases.show("a cancelled loop of reads", () -> cancel(worker.engine(), "reads"));
      Cases.show("a cancelled wait for a stage", () -> cancel(worker.engine(), "waits"));
      Cases.show("their locks", map::size);
      Cases.show("runs of a record in an outage", () -> repeat(worker.engine(), logs));
    }
    try (var client = Cusinart.connect()) {
      StateManager state = client.services().service(StateManager.class);
      Cases.show("555 times in a value", () -> store(state, "times", times(555)));
      Cases.show("1000 times in a value", () -> store(state, "more-times", times(1000)));
      Cases.show("16300 bytes in a value", () -> store(state, "bytes", Bytes.of(new byte[16300])));
      Cases.show("16384 bytes in a value", () -> store(state, "more", Bytes.of(new byte[16384])));
      Cases.show("a missing service", () -> client.services().service(CommitLogs.class));
    }
  }

  static Cusinart startWorker(String... services) {
    var config =
        ConfigFactory.parseString("cusinart { kvs.port = 0, log-service.port = 0 }")
            .withFallback(ConfigFactory.load());
    var plugins = PluginOptions.DEFAULT.withConfig(config);
    return Cusinart.start(
        NodeSettings.defaults().withName("embedded").withPort(0),
        Extensions.NONE.withPlugins(plugins).withServices(services));
  }

  static void useActors(List<Cusinart> nodes) {
    var first = new Words();
    first.start(nodes.getFirst().services());
    new Words().start(nodes.getLast().services());
    PeerId other = first.other.join();
    Stream.of("to", "be", "or").forEach(word -> first.tell(other, new Words.Add(word)));
    first.tellAll(new Words.Add("not"));
    Cases.show("a failing request", () -> Stages.join(first.ask(other, Words.Fail::new, TIMEOUT)));
    Cases.show("the other peer", () -> Stages.join(first.ask(other, Words.Join::new, TIMEOUT)));
    Cases.show("this peer", () -> Stages.join(first.ask(first.self(), Words.Join::new, TIMEOUT)));
    InetSocketAddress port = nodes.getFirst().serviceAddresses().values().iterator().next();
    Cases.show("the lines of a client", () -> talk(port));
    Cases.show("a read after close", events::take);
  }

  static List<String> talk(InetSocketAddress port) throws IOException {
    try (var socket = new Socket(port.getAddress(), port.getPort())) {
      String lines = "gr\u00f6\u00dfe\r\n" + "x".repeat(65_536) + "\nquit\n";
      socket.getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream())).lines().toList();
    }
  }

  static String cancel(ExecutionEngine engine, String work) throws InterruptedException {
    var handle = engine.submit(ActorsAndCancellation::holdLock, work);
    events.take();
    handle.cancel();
    return events.take();
  }

  static String holdLock(String work, TaskContext task) {
    KvsMap locks = task.service(KvsClient.class).asMap();
    locks.put(work, "held");
    events.add("started");
    try {
      while (work.equals("reads")) {
        locks.get(work);
      }
      return Stages.join(new CompletableFuture<String>());
    } catch (CancellationException cancelled) {
      Thread.interrupted();
      locks.computeIfPresent(work, (_, _) -> null);
      events.add("cleans up after CancellationException");
      throw cancelled;
    }
  }

  static int repeat(ExecutionEngine engine, CommitLogs logs) {
    try (LogProducer producer = logs.get("orders").producer(TIMEOUT)) {
      producer.append("ada", "3 x 250");
    }
    logs.get("orders")
        .group("billing")
        .inKeyOrder()
        .process(engine, ActorsAndCancellation::bill)
        .awaitEnd();
    return runs.get();
  }

  static String bill(CommitLogRecord order, TaskContext task) {
    if (runs.incrementAndGet() < 5) {
      throw new IllegalStateException(new RuntimeFailure.Indeterminate("no reply"));
    }
    return "billed";
  }

  static List<ZonedDateTime> times(int count) {
    return IntStream.range(0, count).mapToObj(FIRST::plusHours).toList();
  }

  static boolean store(StateManager state, String name, Object value) {
    var register = state.lwwRegister("near-limit-" + name).blocking();
    register.set(value);
    return register.get().orElseThrow().equals(value);
  }
}

class Cases {
  static void show(String name, Callable<?> action) {
    System.out.println("= " + name + ": " + resultOf(action));
  }

  static Object resultOf(Callable<?> action) {
    try {
      return action.call();
    } catch (Exception thrown) {
      thrown.printStackTrace();
      Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      return "throws " + cause.getClass().getSimpleName();
    }
  }

  /** Repeats a call while the shards are being created. */
  static void whenStarted(Callable<?> call) {
    for (int attempt = 0; attempt < 12; attempt++) {
      if (!resultOf(call).toString().startsWith("throws ")) {
        return;
      }
    }
  }
}
