package io.cusinart.chat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broadcasts over real sockets. */
@Tag("slow")
final class ClientConnectionsTest {

  private static final int MAX_UNREAD = 1 << 20;
  private static final int READERS = 10;
  private static final int LINES = 10_000;

  /** Fewer bytes than a user may leave unread. */
  private static final int LINES_AT_ONCE = 500;

  private static final String LINE = "%05d" + " ".repeat(1_000);

  private record SessionListener(BlockingQueue<String> disconnected) implements ClientListener {

    @Override
    public void onLine(String line) {}

    @Override
    public void onLineTooLong() {}

    @Override
    public void onInputClosed() {}

    @Override
    public void onDisconnected() {
      disconnected.add("disconnected");
    }
  }

  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void leave() throws IOException {
    for (Socket each : sockets) {
      each.close();
    }
  }

  private BufferedReader connect(int port, int receiveBuffer) throws IOException {
    var socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(receiveBuffer);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
  }

  /** Fails if unread lines are kept for a slow user without a limit. */
  @Test
  void aUserWhoDoesNotReadIsDisconnectedAndNobodyElseMissesALine() throws Exception {
    var connected = new LinkedBlockingQueue<Client>();
    var disconnected = new LinkedBlockingQueue<String>();
    var limits = new ClientAcceptor.Limits(MAX_UNREAD, 100, 100, 100);
    try (var connections = new ClientConnections(MAX_UNREAD);
        var acceptor = new ClientAcceptor(connections, limits, connected::add, _ -> {})) {
      int port = acceptor.listen("127.0.0.1", 0);
      BufferedReader slow = connect(port, 4_096);
      List<BufferedReader> readers = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        readers.add(connect(port, 1 << 16));
      }
      for (int i = 0; i <= READERS; i++) {
        Client client = connected.take();
        client.startReading(new SessionListener(disconnected));
        client.subscribe();
      }

      for (int from = 0; from < LINES; from += LINES_AT_ONCE) {
        List<String> lines =
            IntStream.range(from, from + LINES_AT_ONCE).mapToObj(LINE::formatted).toList();
        lines.forEach(connections::broadcast);
        for (BufferedReader reader : readers) {
          for (String line : lines) {
            assertThat(reader.readLine()).isEqualTo(line);
          }
        }
      }

      assertThat(disconnected).containsExactly("disconnected");
      assertThat(slow.lines().toList().getLast()).startsWith("*** you have left more than");
    }
  }
}
