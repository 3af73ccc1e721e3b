package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** {@code cusinart chat} in processes of its own, with users connected to them. */
@Tag("slow")
final class ChatIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static JavaCommand chat(String... more) {
    return JavaCommand.of(Main.class)
        .quickJvm()
        .withAotCache()
        .withArgs(Stream.concat(Stream.of("chat", "--port", "0"), Stream.of(more)).toList());
  }

  private static int port(JavaProcess server) {
    String line = server.awaitLine(text -> text.startsWith("Listening on port "), "up", TIMEOUT);
    return Integer.parseInt(line.replaceAll("\\D", ""));
  }

  /** Sends a line as this user and checks the lines that the user receives. */
  private static void sendAndExpect(
      Socket user, BufferedReader reader, String write, String... expected) throws IOException {
    user.getOutputStream().write((write + "\n").getBytes(StandardCharsets.UTF_8));
    expectLines(reader, expected);
  }

  private static void expectLines(BufferedReader reader, String... expected) throws IOException {
    for (String line : expected) {
      assertThat(reader.readLine()).isEqualTo(line);
    }
  }

  private static Socket connect(int port) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  /** Linux gives all of 127.0.0.0/8 to the loopback interface, and a wildcard would accept it. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void serverListensOnlyOnTheLoopbackAddress() throws IOException {
    try (ProcessGroup processes = ProcessGroup.open()) {
      int port = port(processes.start(chat()));

      try (Socket user = connect(port)) {
        expectLines(reader(user), "What is your name ?");
      }
      assertThatThrownBy(() -> new Socket(InetAddress.ofLiteral("127.0.0.2"), port).close())
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void usersOfTwoServersChatAndAreNotifiedWhenOneServerCloses() throws IOException {
    try (ProcessGroup processes = ProcessGroup.open()) {
      JavaProcess first = processes.start(chat("--name", "one"));
      int firstPort = port(first);
      String up = first.awaitLine(text -> text.contains(" is up at "), "up", TIMEOUT);
      String seed = up.replaceAll(".* up at (\\S+),.*", "$1");
      JavaProcess second = processes.start(chat("--name", "two", "--seed", seed));
      int secondPort = port(second);
      try (Socket ann = connect(firstPort);
          Socket bob = connect(secondPort)) {
        BufferedReader anns = reader(ann);
        BufferedReader bobs = reader(bob);
        sendAndExpect(ann, anns, "ann", "What is your name ?", "*** ann has connected");
        Awaitility.await("the servers know each other")
            .atMost(TIMEOUT)
            .until(() -> {
              sendAndExpect(ann, anns, "/debug");
              return first.lines().contains("servers: [one, two]");
            });
        sendAndExpect(bob, bobs, "bob", "What is your name ?", "*** bob has connected");
        expectLines(anns, "*** bob has connected");
        sendAndExpect(ann, anns, "hello", "<ann>: hello");
        expectLines(bobs, "<ann>: hello");
        sendAndExpect(bob, bobs, "grüezi", "<bob>: grüezi");

        second.terminate();

        expectLines(bobs, "*** this server closes");
        assertThat(bobs.readLine()).isNull();
        expectLines(anns, "<bob>: grüezi", "*** bob has disconnected");
      }
    }
  }
}
