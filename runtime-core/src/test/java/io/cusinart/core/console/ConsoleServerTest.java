package io.cusinart.core.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console at a real socket: access control, time limits and concurrent clients. */
@Tag("cluster")
@Timeout(60)
final class ConsoleServerTest {

  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final ConsoleServer.Timeouts SHORT_TIMEOUTS =
      new ConsoleServer.Timeouts(LONG, SHORT, SHORT);
  private static final ConsoleServer.Timeouts LONG_TIMEOUTS =
      new ConsoleServer.Timeouts(LONG, LONG, LONG);

  @TempDir private Path temporary;
  private Path directory = Path.of("");
  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeEach
  void nameTheDirectory() {
    directory = temporary.resolve("data");
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closeAfterTest(T each) {
    open.add(each);
    return each;
  }

  private ConsoleServer start(ConsoleServer.Timeouts timeouts) {
    return closeAfterTest(ConsoleServer.start(directory, ConsoleServerTest::echo, timeouts));
  }

  private static ConfigurationView echo(String line, String who) {
    return switch (line) {
      case "much" -> ConfigurationView.done(java.util.Collections.nCopies(50_000, "x".repeat(100)));
      case "break" -> throw new IllegalStateException("made to break");
      default -> ConfigurationView.done(List.of(who.isEmpty() ? "nobody" : line));
    };
  }

  private List<String> ask(String line) {
    return closeAfterTest(new ConsoleClient(directory)).ask(line).lines();
  }

  private SocketChannel connect() throws IOException {
    return closeAfterTest(
        SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve(ConsoleSocket.NAME))));
  }

  private static void write(SocketChannel to, String text) throws IOException {
    ByteBuffer left = ByteBuffer.wrap(text.getBytes(UTF_8));
    while (left.hasRemaining()) {
      to.write(left);
    }
  }

  /** Reads until the end of the stream. */
  private static String readAll(SocketChannel from) throws IOException {
    var text = new StringBuilder();
    ByteBuffer part = ByteBuffer.allocate(4_096);
    while (from.read(part.clear()) >= 0) {
      text.append(UTF_8.decode(part.flip()));
    }
    return text.toString();
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void consoleRepliesAndOnlyItsOwnerMayOpenTheSocket() throws IOException {
    start(LONG_TIMEOUTS);

    assertThat(ask("hello")).containsExactly("hello");
    assertThat(permissions(directory)).isEqualTo("rwx------");
    assertThat(permissions(directory.resolve(ConsoleSocket.NAME))).isEqualTo("rw-------");
  }

  @Test
  void closingTheServerRemovesItsSocket() {
    start(LONG_TIMEOUTS).close();

    assertThat(directory.resolve(ConsoleSocket.NAME)).doesNotExist();
    assertThatThrownBy(() -> ask("hello"))
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("check that the node is running");
  }

  /** A killed node leaves its socket behind. */
  @Test
  void socketLeftByAKilledNodeIsReplaced() throws IOException {
    ConsoleSocket.prepare(directory);
    var address = UnixDomainSocketAddress.of(directory.resolve(ConsoleSocket.NAME));
    ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address).close();
    assertThat(address.getPath()).exists();

    start(LONG_TIMEOUTS);

    assertThat(ask("hello")).containsExactly("hello");
  }

  /** Fails if an existing socket is always removed: the first node would lose its console. */
  @Test
  void socketOfARunningNodeIsNotReplaced() {
    start(LONG_TIMEOUTS);

    assertThatThrownBy(() -> start(LONG_TIMEOUTS))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("another node");
    assertThat(ask("hello")).containsExactly("hello");
  }

  /** Fails if the volume of a pod is rejected, whose permissions its user cannot change. */
  @Test
  void dataDirectoryOwnedByAnotherUserButOpenToItsGroupIsAccepted() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")));
    ConsoleSocket.prepare(directory);
    Files.writeString(directory.resolve("lost+found"), "");
    Files.setAttribute(directory, "unix:uid", 65_534);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
    ConsoleSocket.prepare(directory);

    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxr-x"));
    assertThatThrownBy(() -> ConsoleSocket.prepare(directory))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("other users may enter");
  }

  /** Covers a link to another user's socket, and a regular file. */
  @Test
  void linkOrFileInPlaceOfTheSocketIsNeitherUsedNorRemoved() throws IOException {
    ConsoleSocket.prepare(directory);
    Path socket = directory.resolve(ConsoleSocket.NAME);
    Path target = temporary.resolve("target");
    Files.createSymbolicLink(socket, target);

    assertThatThrownBy(() -> start(LONG_TIMEOUTS))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("symbolic link");
    assertThatThrownBy(() -> ask("hello"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("is not a socket");
    Files.delete(socket);
    Files.writeString(socket, "mine");
    assertThatThrownBy(() -> start(LONG_TIMEOUTS)).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThat(socket).hasContent("mine");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 150})
  void consoleWorksAtAndBeyondTheSystemsLimitForPaths(int excess) throws IOException {
    int length = SocketAlias.MAX_PATH_BYTES - temporary.toString().length() - 2;
    directory = temporary.resolve("d".repeat(length - ConsoleSocket.NAME.length() + excess));
    ConsoleServer server = start(LONG_TIMEOUTS);

    assertThat(ask("hello")).containsExactly("hello");
    assertThat(permissions(directory.resolve(ConsoleSocket.NAME))).isEqualTo("rw-------");
    assertThatThrownBy(() -> start(LONG_TIMEOUTS)).hasMessageContaining("another node listens");
    server.close();
    assertThat(directory.resolve(ConsoleSocket.NAME)).doesNotExist();
  }

  @Test
  void aliasOfALongPathLeavesNoFile() throws IOException {
    Path data = Files.createDirectory(temporary.resolve("d".repeat(150)));
    Path kept = Files.createFile(data.resolve("kept"));
    Path link;
    try (var alias = SocketAlias.of(kept)) {
      link = alias.address().getPath();
      assertThat(Files.isSameFile(link, kept)).isTrue();
    }

    assertThat(link.resolve("../..").normalize()).doesNotExist();
    assertThat(kept).exists();
  }

  @Test
  void fileSystemWithoutPosixPermissionsIsRefused() throws IOException {
    try (var zip = FileSystems.newFileSystem(temporary.resolve("a.zip"), Map.of("create", true))) {
      assertThatThrownBy(() -> ConsoleSocket.prepare(zip.getPath("data")))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("WSL 2");
    }
  }

  @Test
  void dataDirectoryOpenToOthersIsRestrictedIfEmptyAndRejectedOtherwise() throws IOException {
    Files.createDirectory(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    start(LONG_TIMEOUTS).close();
    assertThat(permissions(directory)).isEqualTo("rwx------");

    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
    Files.writeString(directory.resolve("something"), "");
    assertThatThrownBy(() -> start(LONG_TIMEOUTS))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("chmod 700");
  }

  /** Fails if clients are served one after the other. */
  @Test
  void clientThatDoesNotReadItsReplyDelaysNoOtherClient() throws IOException {
    start(LONG_TIMEOUTS);
    write(connect(), "much\n");
    write(connect(), "half a li");
    ask("warm up");
    long began = System.nanoTime();

    assertThat(ask("hello")).containsExactly("hello");

    assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(1));
  }

  /** Fails without time limits: such clients would keep their connections forever. */
  @Test
  void clientThatStopsSendingOrReadingIsDisconnected() throws IOException {
    start(SHORT_TIMEOUTS);
    SocketChannel half = connect();
    write(half, "half a li");
    SocketChannel notReading = connect();
    write(notReading, "much\n");

    assertThat(readAll(half)).isEmpty();
    Awaitility.await("the server gives up the answer that is not read")
        .atMost(LONG)
        .untilAsserted(
            () -> assertThatThrownBy(() -> write(notReading, "x")).isInstanceOf(IOException.class));
  }

  /**
   * Fails if the length of a line is unlimited, or if the rest of a long line is taken for the next
   * command.
   */
  @Test
  void commandBeyondTheLengthLimitIsRefusedAndTheNextOneCarriedOut() throws Exception {
    start(LONG_TIMEOUTS);
    SocketChannel client = connect();
    Thread writer =
        Thread.startVirtualThread(() -> {
          try {
            write(client, "x".repeat(1 << 20) + "\n");
            write(client, "y".repeat(ConsoleWire.MAX_LINE_BYTES) + "\nhello\r\n");
            client.shutdownOutput();
          } catch (IOException broken) {
            throw new java.io.UncheckedIOException(broken);
          }
        });

    List<String> lines = readAll(client).lines().toList();

    assertThat(writer.join(LONG)).isTrue();
    assertThat(lines)
        .hasSize(6)
        .startsWith("no 1", "a command may have at most 8192 bytes; this one was longer", "ok 1")
        .endsWith("ok 1", "hello");
    assertThatThrownBy(() -> ask("x".repeat(1 << 20))).isInstanceOf(RuntimeFailure.Invalid.class);
    assertThatThrownBy(() -> ask("a\nb")).isInstanceOf(RuntimeFailure.Invalid.class);
  }

  @Test
  void commandThatThrowsIsRefusedAndTheNextOneCarriedOut() throws IOException {
    start(LONG_TIMEOUTS);
    SocketChannel client = connect();
    write(client, "break\nhello\n");
    client.shutdownOutput();

    assertThat(readAll(client)).startsWith("no 1\nthe command failed").endsWith("hello\n");
  }

  /** Fails without the limit, and if a client that has disconnected still counts. */
  @Test
  void clientBeyondTheLimitIsRejectedWithAMessage() throws IOException {
    start(LONG_TIMEOUTS);
    var clients = new ArrayList<SocketChannel>();
    for (int i = 0; i < ConsoleServer.MAX_CLIENTS; i++) {
      clients.add(connect());
      write(clients.getLast(), "hello\n");
      clients.getLast().read(ByteBuffer.allocate(100));
    }

    SocketChannel oneMore = connect();
    write(oneMore, "hello\n");
    assertThat(readAll(oneMore)).startsWith("no 1\n32 clients are connected to the console");

    clients.getFirst().close();
    Awaitility.await("a client can connect again")
        .atMost(LONG)
        .untilAsserted(() -> assertThat(ask("hello")).containsExactly("hello"));
  }

  /** Fails if only the file permissions keep other users out, which this test removes. */
  @Test
  void otherUserIsRejectedEvenIfThePermissionsLetThemIn() throws Exception {
    Path setpriv = Path.of("/usr/bin/setpriv");
    assumeTrue(Files.isExecutable(setpriv) && "root".equals(System.getProperty("user.name")));
    Path readable = closeAfterTest(new WorldReadableDirectory()).path();
    directory = readable.resolve("data");
    start(LONG_TIMEOUTS);
    for (Path each : List.of(directory, directory.resolve(ConsoleSocket.NAME))) {
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxrwx"));
    }
    Path program = readable.resolve(ForeignClient.class.getName().replace('.', '/') + ".class");
    Files.createDirectories(program.getParent());
    try (InputStream bytes = ForeignClient.class.getResourceAsStream("ForeignClient.class")) {
      Files.write(program, java.util.Objects.requireNonNull(bytes).readAllBytes());
    }

    Process foreign =
        new ProcessBuilder(
                setpriv.toString(),
                "--reuid",
                "65534",
                "--clear-groups",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                readable.toString(),
                ForeignClient.class.getName(),
                directory.resolve(ConsoleSocket.NAME).toString())
            .redirectErrorStream(true)
            .start();
    String reply = new String(foreign.getInputStream().readAllBytes(), UTF_8);

    assertThat(foreign.waitFor(30, TimeUnit.SECONDS)).isTrue();
    assertThat(reply).startsWith("no 1\nonly the user root, who runs the node");
  }

  /** A temporary directory that other users can read. */
  private record WorldReadableDirectory(Path path) implements AutoCloseable {
    WorldReadableDirectory() throws IOException {
      this(Files.createTempDirectory("cusinart"));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Override
    public void close() throws IOException {
      try (var all = Files.walk(path)) {
        for (Path each : all.sorted(java.util.Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }
}
