package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.cli.ContractClient.Calls;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ParentWatch;
import io.cusinart.process.ProcessGroup;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.state.ReplicatedState;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** The rules of {@code docs/guide/clients.md}, each for all clients that have such calls. */
@Tag("cluster")
@Tag("slow")
@Timeout(60)
final class ClientContractTest {

  private static final List<Byte> BYTES = IntStream.range(0, 20).mapToObj(i -> (byte) i).toList();

  /** The events of tasks, which run in this JVM. */
  private static final BlockingQueue<String> EVENTS = new LinkedBlockingQueue<>();

  private static Cusinart worker;
  private static Cusinart program;

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void recordLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void stopRecording() {
    root.detachAppender(log);
  }

  private List<String> logged() {
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @BeforeAll
  static void start(@TempDir Path data) {
    worker = startWorker(data);
    program = Cusinart.connect(worker.self().address());
  }

  private static Cusinart startWorker(Path data) {
    // A local cluster gives each service a free port.
    return LocalCluster.start(
            1,
            NodeSettings.defaults().withData(data.toString()),
            Extensions.NONE.withServices("state", "entities", "kvs", "log", "files"))
        .nodes()
        .getFirst();
  }

  @AfterAll
  static void stop() {
    program.close();
    worker.close();
  }

  private static Object lookUp(ContractClient client, Cusinart node) {
    return client == ContractClient.ENGINE ? node.engine() : node.services().service(client.type);
  }

  private static Object lookUp(ContractClient client, TaskContext task) {
    return client == ContractClient.ENGINE ? task.engine() : task.service(client.type);
  }

  /** Creates a place, and waits until the client can reach it. */
  private static Calls create(ContractClient client, String place, Object object) {
    Calls calls = client.at(place, object);
    Awaitility.await()
        .atMost(Duration.ofSeconds(50))
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(RuntimeFailure.Unavailable.class)
        .untilAsserted(() -> {
          calls.create();
          assertThat(calls.read()).isEmpty();
        });
    return calls;
  }

  private static Calls createWithOneByte(ContractClient client, String place) {
    Calls calls = create(client, place, lookUp(client, program));
    var _ = Stages.join(calls.write(new byte[1]));
    return calls;
  }

  private static List<CompletionStage<?>> startWrites(Calls calls) {
    return BYTES.stream().<CompletionStage<?>>map(each -> calls.write(new byte[] {each})).toList();
  }

  @ParameterizedTest
  @EnumSource
  void programLooksUpTheClientRepeatedlyAsATaskDoes(ContractClient client) {
    var _ = createWithOneByte(client, "lookup");
    Object first = lookUp(client, program);

    assertThat(lookUp(client, program)).isSameAs(first);
    assertThat(
            program
                .engine()
                .submit((own, task) -> own.at("lookup", lookUp(own, task)).read(), client)
                .join())
        .containsExactly((byte) 0);
  }

  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "FILES")
  void callbackMayWaitForLaterCallsAndMakeNewOnes(ContractClient client) {
    for (Cusinart node : List.of(program, worker)) {
      Calls calls = create(client, "callbacks-" + node.self().worker(), lookUp(client, node));
      List<CompletionStage<?>> writes = startWrites(calls);
      var sizes = new ArrayList<CompletionStage<Integer>>();
      for (CompletionStage<?> each : writes) {
        sizes.add(
            each.thenApply(_ -> {
              writes.forEach(Stages::join);
              return calls.read().size();
            }));
      }

      assertThat(sizes).map(Stages::join).containsOnly(BYTES.size());
    }
  }

  @ParameterizedTest
  @EnumSource
  void blockingCallEndsWhenItsTaskIsCancelled(ContractClient client) throws InterruptedException {
    var _ = createWithOneByte(client, "cancel");
    var handle = program.engine().submit(ClientContractTest::readUntilCancelled, client);
    assertThat(EVENTS.take()).isEqualTo("started");

    handle.cancel();

    assertThat(EVENTS.take()).isEqualTo("cleaned up");
  }

  private static boolean readUntilCancelled(ContractClient client, TaskContext task) {
    // The calls to a worker's own replica of the state never wait.
    Object waiting =
        client == ContractClient.STATE ? lookUp(client, program) : lookUp(client, task);
    Calls calls = client.at("cancel", waiting);
    EVENTS.add("started");
    try {
      while (!worker.closed()) {
        var _ = calls.read();
      }
    } catch (CancellationException _) {
      if (client != ContractClient.KVS) {
        var _ = Thread.interrupted();
      }
      // The engine starts no further tasks for a cancelled one.
      if (client != ContractClient.ENGINE) {
        var _ = calls.read();
      }
      EVENTS.add("cleaned up");
    }
    return true;
  }

  @ParameterizedTest
  @EnumSource
  void failureShowsTheLineOfTheCaller(ContractClient client) {
    Calls calls = createWithOneByte(client, "failure");

    assertThatThrownBy(calls::fail)
        .isInstanceOfSatisfying(
            RuntimeFailure.class,
            failure ->
                assertThat(failure.getStackTrace())
                    .extracting(StackTraceElement::getClassName)
                    .contains(calls.getClass().getName()));
  }

  @ParameterizedTest
  @EnumSource(names = "KVS")
  void blockingCallWorksOnAnotherInterruptedThread(ContractClient client) {
    Calls calls = createWithOneByte(client, "interrupted");

    Thread.currentThread().interrupt();
    List<Byte> read = calls.read();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(read).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void arrayMayBeReusedWhenTheCallHasReturned(ContractClient client) {
    for (Cusinart node : List.of(program, worker)) {
      Calls calls = create(client, "arrays-" + node.self().worker(), lookUp(client, node));
      var writes = new ArrayList<CompletionStage<?>>();
      byte[] array = new byte[1];
      for (byte each : BYTES) {
        array[0] = each;
        writes.add(calls.write(array));
      }
      writes.forEach(Stages::join);

      assertThat(calls.read()).containsExactlyInAnyOrderElementsOf(BYTES);
    }
  }

  @ParameterizedTest
  @EnumSource
  void valuesAreInputsAndResultsOfTasks(ContractClient client) {
    List<Object> values = List.copyOf(createWithOneByte(client, "values").values());

    assertThat(program.engine().mapAll((Object value, TaskContext _) -> value, values))
        .isNotEmpty()
        .isEqualTo(values);
  }

  @ParameterizedTest
  @EnumSource
  void closingTheNodeCompletesTheAcceptedWrites(ContractClient client) {
    try (var node = Cusinart.connect(worker.self().address())) {
      var _ = startWrites(create(client, "node-close", lookUp(client, node)));
    }

    assertThat(client.at("node-close", lookUp(client, program)).read())
        .containsExactlyInAnyOrderElementsOf(BYTES);
    assertThat(logged()).noneMatch(ClientContractTest::reportsFailedWrites);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EXCLUDE,
      names = {"ENGINE", "FILES"})
  void closingTheClientCompletesTheAcceptedWritesEvenOnAnInterruptedThread(ContractClient client)
      throws Exception {
    try (var node = Cusinart.connect(worker.self().address())) {
      try (AutoCloseable own = open(client, node)) {
        var _ = startWrites(create(client, "close", own));
        Thread.currentThread().interrupt();
      }

      assertThat(Thread.interrupted()).isTrue();
      assertThat(client.at("close", lookUp(client, program)).read())
          .containsExactlyInAnyOrderElementsOf(BYTES);
    }
  }

  private static AutoCloseable open(ContractClient client, Cusinart node) {
    return switch (client) {
      case STATE -> ReplicatedState.start(node);
      case ENTITIES -> Entities.open(node.services());
      case KVS -> KvsClient.connect(node.services());
      case LOG -> CommitLogs.open(node.services());
      case ENGINE, FILES -> throw new IllegalArgumentException("only its node closes " + client);
    };
  }

  @Tag("long")
  @Timeout(180)
  @ParameterizedTest
  @EnumSource(mode = EXCLUDE, names = "FILES")
  void closingInAnOutageLogsHowManyWritesHaveFailed(ContractClient client, @TempDir Path data) {
    var printed = new ByteArrayOutputStream();
    PrintStream original = System.err;
    try (var group = ProcessGroup.open()) {
      JavaProcess silent =
          group.start(JavaCommand.of(WorkerMain.class).quickJvm().withArgs(data.toString()));
      String address =
          silent.awaitLine(
              line -> line.matches("[\\d.]+:\\d+"), "an address", Duration.ofMinutes(1));
      System.setErr(new PrintStream(printed, true, UTF_8)); // The engine reports there.
      try (var node = Cusinart.connect(address)) {
        Calls calls = create(client, "outage", lookUp(client, node));
        silent.pause();
        var _ = startWrites(calls);
        if (client == ContractClient.STATE) {
          assertThatThrownBy(node::close).hasMessageContaining("a write whose stage was ignored");
        }
      }
    } finally {
      System.setErr(original);
    }

    assertThat(Stream.concat(logged().stream(), printed.toString(UTF_8).lines()))
        .anyMatch(line ->
            reportsFailedWrites(line) && line.matches(".*(\\[|: )" + BYTES.size() + "[];].*"));
  }

  /** Runs a worker, and prints its address. */
  static final class WorkerMain {
    private WorkerMain() {}

    public static void main(String[] args) {
      ParentWatch.exitWithParent();
      Cusinart node = startWorker(Path.of(args[0]));
      System.out.println(node.self().address());
      var _ = Stages.join(node.whenEnded());
    }
  }

  private static boolean reportsFailedWrites(String line) {
    return line.matches(".*(\\[\\d+] (calls|commands|writes|appends)|tasks cancelled).*");
  }
}
