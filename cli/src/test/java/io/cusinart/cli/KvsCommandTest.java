package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsMap;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code cusinart kvs} against a store of one node in this JVM. */
@Tag("cluster")
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class KvsCommandTest extends CommandFixture {

  private static LocalCluster cluster;
  private static KvsServer server;

  @TempDir private Path directory;
  private Path file = Path.of("");

  @BeforeAll
  static void startStore() {
    cluster = Cusinart.local(1);
    server =
        KvsServer.start(cluster.nodes().getFirst().services(), KvsSettings.defaults().withPort(0));
  }

  @BeforeEach
  void emptyTheStore() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .untilAsserted(() -> server.client().asMap().clear());
    file = directory.resolve("copy");
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static String address() {
    return cluster.nodes().getFirst().self().address();
  }

  private int kvs(String... words) {
    var args = new ArrayList<>(List.of("kvs", "--at", address()));
    args.addAll(Arrays.asList(words));
    return run(args.toArray(String[]::new));
  }

  private void expectOutput(String expected, String... words) {
    assertThat(kvs(words)).as(err).isZero();
    assertThat(out).isEqualTo(expected + "\n");
  }

  private void expectError(String expected, String... words) {
    assertThat(kvs(words)).isEqualTo(1);
    assertThat(err).contains(expected).hasLineCount(1);
  }

  @Test
  void valuesAndJsonKeepTheirControlCharacters() {
    String text = "\u001b[1ma\r\u009b";
    expectOutput("created", "put", text, text);

    expectOutput(text, "get", text);
    expectOutput("\"\\u001B[1ma\\r\u009b\"", "scan", "--json");
    expectOutput("?[1ma??", "scan");
  }

  @Test
  void valuesAreSetReadAndDeleted() {
    expectOutput("created", "put", "greeting", "hello");
    expectOutput("updated", "put", "greeting", "grüß dich");
    expectOutput("grüß dich", "get", "greeting");
    expectOutput("created", "put", "offset", "-5");
    assertThat(kvs("scan")).isZero();
    assertThat(out.lines()).containsExactlyInAnyOrder("greeting", "offset");
    expectOutput("\"offset\"", "scan", "o*", "--json");
    expectOutput("deleted", "delete", "greeting");
    expectError("there is no key [greeting]", "get", "greeting");
    expectError("there is no key [greeting]", "delete", "greeting");
  }

  @Test
  void valueIsReplacedOnlyIfItHasTheGivenVersion() {
    assertThat(kvs("cas", "lock", "0", "ada")).isZero();
    long version = Long.parseLong(out.strip().substring("version ".length()));
    expectOutput(
        "{\"key\":\"lock\",\"value\":\"ada\",\"version\":" + version + "}",
        "get",
        "lock",
        "--json");
    expectError(
        "[lock] has version " + version + ", so nothing was changed", "cas", "lock", "0", "bob");
    expectError("there is no key [other], so nothing was changed", "cas", "other", "7", "bob");
    expectOutput("version " + (version + 1), "cas", "lock", "" + version, "bob");
  }

  @Test
  void binaryFileIsStoredByteForByte() throws IOException {
    byte[] bytes = {(byte) 0xFF, (byte) 0xFE, 0, (byte) 0x80, 1};
    Files.write(file, bytes);
    expectOutput("created", "put", "--binary", "image", "@" + file);
    assertThat(server.client().blocking().get(Bytes.of("image")))
        .map(KvsValue::bytes)
        .contains(Bytes.of(bytes));
  }

  @Test
  void valueThatIsTakenForAFileGetsAdviceWithoutQuotes() {
    expectError("send the text on stdin", "put", "mail", "@ada");
  }

  @Test
  void watchPrintsEveryChange() throws InterruptedException {
    var printed = new StringWriter();
    String[] words = {"kvs", "--at", address(), "watch", "door"};
    Thread watch =
        Thread.startVirtualThread(
            () -> Main.run(words, new PrintWriter(printed), new PrintWriter(new StringWriter())));
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !printed.toString().isEmpty());
    KvsMap map = server.client().asMap();
    map.put("door", "open");
    map.put("door", "shut");
    map.remove("door");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() ->
            assertThat(printed.toString().lines())
                .containsExactly("(no such key)", "open", "shut", "(no such key)"));
    watch.interrupt();
    map.put("door", "gone");
    watch.join();
  }

  @Test
  @Timeout(60)
  void watchEndsWhenItsOutputIsClosed() {
    var closed = new PrintWriter(new StringWriter());
    closed.close();
    String[] words = {"kvs", "--at", address(), "watch", "door"};
    assertThat(Main.run(words, closed, new PrintWriter(new StringWriter()))).isZero();
  }

  @Test
  void verbsOfRedisAreAccepted() {
    expectOutput("created", "set", "greeting", "hello");
    expectOutput("deleted", "del", "greeting");
  }

  @Test
  void redisPortIsNamedAsTheCauseToCommandsAndClients() {
    String redis = "127.0.0.1:" + server.address().getPort();
    assertThat(run("kvs", "--at", redis, "get", "greeting")).isNotZero();
    assertThat(err).contains("this port is for Redis clients").hasLineCount(1);
    assertThatThrownBy(() -> KvsClient.connect(redis))
        .hasMessageContaining("this port is for Redis clients");
  }

  @Test
  void shellRefusesUtf16WithoutAByteOrderMark() throws IOException {
    Files.writeString(file, "module Database", StandardCharsets.UTF_16LE);
    expectError("save it as UTF-8", "shell", file.toString());
  }

  @Test
  void wrongUsageIsReportedWithTheRule() {
    assertThat(kvs("put", "greeting")).isEqualTo(2);
    assertThat(err).contains("wrong number of arguments for put").hasLineCount(1);
    assertThat(kvs("cas", "a", "first", "b")).isEqualTo(2);
    assertThat(err).contains("VERSION must be a number from 0 on but is [first]");
  }

  @Test
  void copyIsRestoredUnlessItIsDamaged() throws IOException {
    expectOutput("created", "put", "greeting", "hello");
    assertThat(kvs("backup", file.toString())).as(err).isZero();
    expectOutput("deleted", "delete", "greeting");
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 1));
    expectError("is damaged or incomplete, and nothing was restored", "restore", file.toString());
    whole[40] ^= 1;
    Files.write(file, whole);
    expectError("is damaged or incomplete, and nothing was restored", "restore", file.toString());
    expectError("there is no key [greeting]", "get", "greeting");
    whole[40] ^= 1;
    Files.write(file, whole);

    assertThat(kvs("restore", file.toString())).as(err).isZero();

    expectOutput("hello", "get", "greeting");
    Files.writeString(file, "hello", StandardOpenOption.TRUNCATE_EXISTING);
    expectError("is not a backup", "restore", file.toString());
  }

  @Test
  void shellLooksUpTheWordAfterAnother() throws IOException {
    Files.writeString(file, "module\u00a0Database where\nimport x  x \"y\n");
    InputStream stdin = System.in;
    System.setIn(new ByteArrayInputStream("x\n\nnobody\n".getBytes(StandardCharsets.UTF_8)));
    try {
      expectOutput(
          """
          Just "Database"
          Nothing
          key: response: Just "\\"y"
          key: key: response: Nothing
          key: \
          """,
          "shell",
          file.toString());
    } finally {
      System.setIn(stdin);
    }
  }

  @Test
  void compareAndSetRefusesATimeToLive() {
    assertThat(kvs("cas", "lock", "0", "ada", "--ttl", "30")).isEqualTo(2);
    assertThat(err).contains("cas cannot set --ttl");
  }

  @Test
  void backupIsPrivateAlsoIfItReplacesAPublicFile() throws IOException {
    var mode = PosixFilePermissions.fromString("rw-r--r--");
    Files.setPosixFilePermissions(Files.writeString(file, ""), mode);

    assertThat(kvs("backup", file.toString())).as(err).isZero();
    assertThat(file).isNotEmptyFile();
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void backupFollowsASymbolicLinkEvenIfItsTargetIsMissing() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("copy"));
    for (String value : List.of("first", "second")) {
      server.client().asMap().put("greeting", value);
      assertThat(kvs("backup", link.toString())).as(err).isZero();
      assertThat(link).isSymbolicLink();
      assertThat(file).content(StandardCharsets.ISO_8859_1).contains(value);
    }
    expectError("it is a directory", "backup", directory.toString());
  }

  @Test
  void backupIsWrittenToAndRestoredFromANamedPipe() throws IOException, InterruptedException {
    String pipe = directory.resolve("pipe").toString();
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    expectOutput("created", "put", "greeting", "hello");

    runWhileCopying(pipe, file.toString(), "backup", pipe);
    expectOutput("deleted", "delete", "greeting");
    runWhileCopying(file.toString(), pipe, "restore", pipe);

    assertThat(Files.isRegularFile(Path.of(pipe))).isFalse();
    expectOutput("hello", "get", "greeting");
  }

  private void runWhileCopying(String from, String to, String... words)
      throws IOException, InterruptedException {
    Process copy = new ProcessBuilder("cp", from, to).start();
    try {
      assertThat(kvs(words)).as(err).isZero();
      assertThat(copy.waitFor(Duration.ofSeconds(60))).isTrue();
    } finally {
      copy.destroyForcibly();
    }
  }

  @Test
  void minusRestoresFromStandardInput() throws IOException {
    expectOutput("created", "put", "greeting", "hello");
    assertThat(kvs("backup", file.toString())).as(err).isZero();
    expectOutput("deleted", "delete", "greeting");
    byte[] whole = Files.readAllBytes(file);
    InputStream stdin = System.in;
    try {
      System.setIn(new ByteArrayInputStream(whole, 0, whole.length - 1));
      expectError("nothing was restored", "restore", "-");
      assertThat(server.client().asMap()).isEmpty();
      System.setIn(new ByteArrayInputStream(whole));
      expectOutput(whole.length + " bytes restored", "restore", "-");
    } finally {
      System.setIn(stdin);
    }
    expectOutput("hello", "get", "greeting");
  }

  @Test
  void messageForAnOccupiedNodePortNamesItsOption() {
    String port = address().substring(address().lastIndexOf(':') + 1);
    assertThat(run("kvs-server", "--memory", "--resp-port", "0", "--node-port", port)).isEqualTo(1);
    assertThat(err).contains("cannot listen", "--node-port");
  }
}
