package io.cusinart.files;

import static io.cusinart.files.FilesCluster.assertContent;
import static io.cusinart.files.FilesCluster.await;
import static io.cusinart.files.FilesCluster.randomBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ways to write an object: with a function, with a writer, and with an expected version. */
@Tag("cluster")
@Tag("slow")
@Tag("client")
final class ObjectWritingTest extends ClientOfTwoNodes {

  private static final String B = "reports";
  private static final byte[] EARLIER = "earlier".getBytes(UTF_8);
  private static final byte[] LARGE = randomBytes(600_000);
  private static final Queue<ObjectWriter> ESCAPED = new ConcurrentLinkedQueue<>();

  ObjectWritingTest() throws IOException {
    super(B);
  }

  @Test
  void theExampleOfTheGuideWritesGzip() throws IOException {
    List<String> rows = IntStream.range(0, 3_000).mapToObj(n -> "row " + n).toList();
    // tag::gzip
    store.write(
        "reports",
        "may.csv.gz",
        out -> {
          try (var text = new OutputStreamWriter(new GZIPOutputStream(out), UTF_8)) {
            for (String row : rows) {
              text.write(row + "\n");
            }
          }
        });
    // end::gzip

    assertThat(store.lines(store.splits(B, "may.csv.gz").getFirst())).isEqualTo(rows);
  }

  @Test
  void wrappersMayCloseTheStreamOfAFunction() throws IOException {
    byte[] text = "row\n".repeat(5_000).getBytes(UTF_8);
    List<ObjectContent> forms =
        List.of(
            out -> out.write(text),
            out -> writeAndClose(new BufferedOutputStream(out, 1 << 20), text),
            out -> writeAndClose(new PrintStream(out, false, UTF_8), text),
            out -> writeAndClose(Channels.newOutputStream(Channels.newChannel(out)), text),
            out -> {
              try (var printer = new PrintWriter(out, false, UTF_8)) {
                printer.print(new String(text, UTF_8));
              }
            });
    for (ObjectContent each : forms) {
      store.delete(B, "wrapped");
      assertThat(store.write(B, "wrapped", each).size()).isEqualTo(text.length);
      assertContent(store, B, "wrapped", text);
    }

    store.write(
        B,
        "wrapped",
        out -> {
          try (var zip = new ZipOutputStream(out)) {
            zip.putNextEntry(new ZipEntry("a"));
            zip.write(LARGE);
          }
        });
    try (var zip = new ZipInputStream(store.open(B, "wrapped"))) {
      assertThat(zip.getNextEntry().getName()).isEqualTo("a");
      assertThat(zip.readAllBytes()).isEqualTo(LARGE);
    }
  }

  private static void writeAndClose(OutputStream wrapper, byte[] bytes) throws IOException {
    try (wrapper) {
      wrapper.write(bytes);
    }
  }

  @Test
  void aFunctionThatThrowsLeavesTheObjectAsItWas() throws IOException {
    store.put(B, "thrown", EARLIER);
    var thrown = new IOException("the source has failed");
    ObjectContent failing =
        out -> {
          writeAndClose(new GZIPOutputStream(out), LARGE);
          throw thrown;
        };

    assertThatThrownBy(() -> store.write(B, "thrown", failing)).isSameAs(thrown);
    assertContent(store, B, "thrown", EARLIER);
  }

  @Test
  void aFailureOfTheStoreIsThrownAlthoughTheFunctionHasCaughtIt() {
    var caught = new ArrayList<Throwable>();
    ObjectContent careless =
        out -> {
          // Spare chunk ids of another bucket may delay the refusal.
          while (caught.isEmpty()) {
            try {
              out.write(LARGE);
            } catch (RuntimeFailure refused) {
              caught.add(refused);
            }
          }
          store.createBucket("late");
        };

    assertThat(catchThrowable(() -> store.write("late", "cut", careless)))
        .isSameAs(caught.getFirst());
    assertThat(store.stat("late", "cut")).isEmpty();
  }

  /** A writer of another implementation, which discards on close and cannot store a zero. */
  private static final class ForeignWriter extends ObjectWriter {

    private final ObjectWriter target;

    ForeignWriter(ObjectWriter target) {
      this.target = target;
    }

    @Override
    public void write(int value) throws IOException {
      if (value == 0) {
        throw new IOException("a zero");
      }
      target.write(value);
    }

    @Override
    public ObjectInfo commit() {
      return target.commit();
    }

    @Override
    public void close() {
      target.discard();
    }
  }

  @Test
  void aStoreThatImplementsOnlyCreateTakesFunctionsToo() throws IOException {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : new ForeignWriter(store.create(B, "foreign"));
    var foreign =
        (ObjectStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, handler);
    ObjectContent swallowing =
        out -> writeAndClose(new PrintStream(out, false, UTF_8), new byte[] {1, 0, 1});

    foreign.write(B, "foreign", out -> writeAndClose(new BufferedOutputStream(out), EARLIER));
    assertThatThrownBy(() -> foreign.write(B, "foreign", swallowing)).hasMessage("a zero");
    assertContent(store, B, "foreign", EARLIER);
    assertThatThrownBy(() -> foreign.ifAbsent(B, "foreign"))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void aWriterCommitsAfterItsWrapperHasClosedIt() throws IOException {
    ObjectWriter writer = store.create(B, "closed.gz");
    writeAndClose(new GZIPOutputStream(writer), LARGE);
    assertThat(store.stat(B, "closed.gz")).isEmpty();
    writer.commit();

    try (var gzip = new GZIPInputStream(store.open(B, "closed.gz"))) {
      assertThat(gzip.readAllBytes()).isEqualTo(LARGE);
    }
    assertThatThrownBy(writer::commit).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThatThrownBy(() -> writer.write(1)).hasMessageContaining("close every wrapper");
  }

  @Test
  void aWriterThatWasDiscardedOrHasRefusedBytesDoesNotCommit() throws IOException {
    ObjectWriter discarded = store.create(B, "refused");
    discarded.write(1);
    discarded.discard();
    discarded.close();
    ObjectWriter cut = store.create(B, "refused");
    writeAndClose(cut, EARLIER);

    assertThatThrownBy(() -> cut.write(1)).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThatThrownBy(cut::commit).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThatThrownBy(discarded::commit).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(store.stat(B, "refused")).isEmpty();
  }

  @Test
  void theChunksOfAClosedWriterExpire() throws IOException {
    List<Path> before = cluster.chunks("a");
    ObjectWriter writer = store.create(B, "abandoned");
    writer.write(LARGE);
    var added = new ArrayList<Path>();
    await(() -> {
      cluster.chunks("a").stream().filter(each -> !before.contains(each)).forEach(added::add);
      assertThat(added).isNotEmpty();
    });
    writer.close();

    await(() -> assertThat(added).allMatch(Files::notExists));
    assertThatThrownBy(writer::commit).isInstanceOf(RuntimeFailure.Unavailable.class);
    assertThat(store.stat(B, "abandoned")).isEmpty();
  }

  @Test
  void theWritersOfAnEndedAttemptDoNotCommit() {
    DistributedComputation<String, String> leave =
        (key, task) -> {
          var files = task.service(ObjectStore.class);
          ObjectWriter closed = files.create(B, key);
          closed.close();
          ESCAPED.addAll(List.of(closed, files.create(B, key)));
          return key;
        };
    assertThatThrownBy(client.engine().submit(leave, "escaped")::join)
        .hasMessageContaining("neither committed nor discarded (like 1 more)");

    assertThat(ESCAPED)
        .hasSize(2)
        .allSatisfy(
            each -> assertThatThrownBy(each::commit).isInstanceOf(RuntimeFailure.Invalid.class));
    assertThat(store.stat(B, "escaped")).isEmpty();
  }

  @Test
  void aConditionalWriteIsAppliedOnlyToItsVersion() throws IOException {
    ConditionalWrite absent = store.ifAbsent(B, "guarded");
    long first = absent.put(EARLIER).orElseThrow().version();
    ConditionalWrite stale = store.ifVersion(B, "guarded", first);
    long second = stale.write(out -> out.write(LARGE)).orElseThrow().version();
    var range = ByteBuffer.wrap(new byte[] {1, 2});

    for (ConditionalWrite each : List.of(absent, stale)) {
      assertThat(each.put(EARLIER)).isEmpty();
      assertThat(each.write(out -> out.write(1))).isEmpty();
      assertThat(each.write(0, range)).isEmpty();
      assertThat(each.delete()).isFalse();
    }
    assertThat(range.position()).isZero();
    assertContent(store, B, "guarded", LARGE);

    ObjectInfo third = store.ifVersion(B, "guarded", second).write(600_000, range).orElseThrow();
    assertThat(third.size()).isEqualTo(600_002);
    assertThat(range.hasRemaining()).isFalse();
    ConditionalWrite latest = store.ifVersion(B, "guarded", third.version());
    assertThat(latest.delete()).isTrue();
    assertThat(latest.delete()).isFalse();
    assertThat(latest.write(0, range.clear())).isEmpty();
    assertThat(absent.write(1, range)).isPresent();
    assertContent(store, B, "guarded", new byte[] {0, 1, 2});
  }

  @Test
  void aWrongArgumentIsNotAConflict() {
    assertThatThrownBy(() -> store.ifVersion(B, "k", -1)).hasMessageContaining("but is -1");
    assertThatThrownBy(() -> store.ifAbsent(B, "\uD800")).hasMessageContaining("valid Unicode");
    assertThatThrownBy(() -> store.ifAbsent("absent", "k").put(new byte[0]))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("create it first");
  }

  // tag::append
  static void addLine(ObjectStore store, String line) throws IOException {
    while (true) {
      ObjectInfo seen = store.stat("reports", "done.txt").orElseThrow();
      try (InputStream in = store.open("reports", "done.txt")) {
        if (new String(in.readAllBytes(), UTF_8).lines().anyMatch(line::equals)) {
          return; // An earlier attempt of this task has added it.
        }
      }
      ConditionalWrite unchanged = store.ifVersion("reports", "done.txt", seen.version());
      if (unchanged.write(seen.size(), UTF_8.encode(line + "\n")).isPresent()) {
        return;
      }
    }
  }

  // end::append

  @Test
  void tasksThatAppendWithAnExpectedVersionLoseNoLine() {
    store.put(B, "done.txt", new byte[0]);
    List<String> lines = IntStream.range(0, 30).mapToObj(n -> "line " + n % 20).toList();
    DistributedComputation<String, String> append =
        (line, task) -> {
          addLine(task.service(ObjectStore.class), line);
          return line;
        };

    assertThat(client.engine().mapAll(append, lines)).isEqualTo(lines);
    assertThat(store.splits(B, "done.txt").stream().flatMap(store::lines))
        .containsExactlyInAnyOrderElementsOf(lines.subList(0, 20));
  }
}
