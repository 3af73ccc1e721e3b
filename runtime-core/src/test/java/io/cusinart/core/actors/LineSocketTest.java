package io.cusinart.core.actors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connections of a peer actor, over real sockets. */
@Tag("cluster")
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LineSocketTest {

  private static final int ROWS = 20_000;

  private final LocalCluster cluster = Cusinart.local(1);
  private final BlockingQueue<LineServer> servers = new LinkedBlockingQueue<>();

  @AfterEach
  void closeServer() {
    servers.remove().close();
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private Socket connectTo(Consumer<LineConnection> session) throws IOException {
    var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    var server =
        new LineServer(
            "test",
            socket,
            AllowedAccounts.own(),
            cluster.nodes().getFirst().services().scheduler(),
            session);
    servers.add(server);
    server.start();
    return new Socket(socket.getInetAddress(), socket.getLocalPort());
  }

  private static BufferedReader readerOf(Socket client) throws IOException {
    return new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
  }

  private static void sendReport(LineConnection user) {
    for (int i = 0; i < ROWS; i++) {
      user.send("row " + i + " " + "x".repeat(40));
    }
    user.close();
  }

  @Test
  void clientThatKeepsTypingGetsAllLinesOfAClosedConnection() throws IOException {
    try (Socket client = connectTo(LineSocketTest::sendReport)) {
      BufferedReader lines = readerOf(client);
      int count = 0;
      while (lines.readLine() != null) {
        client.getOutputStream().write('\n');
        count++;
      }

      assertThat(count).isEqualTo(ROWS);
    }
  }

  @Test
  void closeEndsAReadWhileTheClientStaysConnected() throws IOException {
    var connection = new CompletableFuture<LineConnection>();
    var read = new CompletableFuture<Optional<String>>();
    try (Socket client =
        connectTo(user -> {
          user.send("hello");
          connection.complete(user);
          read.complete(Optional.ofNullable(user.readLine()));
        })) {
      BufferedReader lines = readerOf(client);
      assertThat(lines.readLine()).isEqualTo("hello");

      connection.join().close();

      assertThat(read.join()).isEmpty();
      assertThat(lines.readLine()).isNull();
    }
  }

  private static void sendLengths(LineConnection user) {
    for (String line = user.readLine(); line != null; line = user.readLine()) {
      user.send(Integer.toString(line.length()));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 70_000})
  void bodyOfAnHttpRequestIsNotRead(int lengthOfPath) throws IOException {
    try (Socket client = connectTo(LineSocketTest::sendLengths)) {
      String path = "/" + "a".repeat(lengthOfPath);
      String request = "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1:4051\r\n\r\nset page yes\n";
      client.getOutputStream().write(request.getBytes(UTF_8));
      client.shutdownOutput();

      assertThat(readerOf(client).lines())
          .allMatch(line -> line.startsWith("ERROR"))
          .endsWith("ERROR this port is not for HTTP");
    }
  }

  @Test
  void commandsThatResembleHttpAreRead() throws IOException {
    try (Socket client = connectTo(LineSocketTest::sendLengths)) {
      client.getOutputStream().write("POST /a\nGET / HTTP/1.1\n".getBytes(UTF_8));
      client.shutdownOutput();

      assertThat(readerOf(client).lines()).containsExactly("7", "14");
    }
  }

  @Test
  void limitOfALineDoesNotCountItsEnd() throws IOException {
    String longest = "x".repeat(65_536);
    try (Socket client = connectTo(LineSocketTest::sendLengths)) {
      for (String end : new String[] {"\n", "\r\n", "x\n", "\rx\r\n"}) {
        client.getOutputStream().write((longest + end).getBytes(UTF_8));
      }
      client.getOutputStream().write("last".getBytes(UTF_8));
      client.shutdownOutput();

      assertThat(readerOf(client).lines().map(line -> line.split(" ", 2)[0]))
          .containsExactly("65536", "65536", "ERROR", "ERROR", "4");
    }
  }
}
