package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.transport.security.SocketTable.Ends;
import io.cusinart.core.transport.security.SocketTable.Row;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class SocketTableTest {

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"));
  }

  private static Ends endsOf(SocketChannel socket) throws IOException {
    return new Ends(socket.getLocalAddress(), socket.getRemoteAddress());
  }

  @Test
  void rowHasAUserIdBeyondTheRangeOfAnInt() {
    Row row = Row.parse("12345: 7F00007F:1B58 7F00007F:FFFF 01 0:0 00:0 0 4294967294  0 4711 1");

    InetAddress host = InetAddress.ofLiteral("127.0.0.127");
    assertThat(row)
        .isEqualTo(
            new Row(
                new InetSocketAddress(host, 7_000),
                new InetSocketAddress(host, 65_535),
                4_294_967_294L,
                true));
  }

  @Test
  void socketsOfBothTablesBelongToThisProcess() throws IOException {
    long own = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    try (ServerSocket server = listen();
        var dualStack = SocketChannel.open(server.getLocalSocketAddress());
        var ipv4 = SocketChannel.open(StandardProtocolFamily.INET)) {
      ipv4.connect(server.getLocalSocketAddress());

      assertThat(SocketTable.ownUserId()).isEqualTo(own);
      assertThat(SocketTable.ownersOf(Set.of(endsOf(dualStack), endsOf(ipv4))))
          .isEqualTo(
              Map.of(
                  endsOf(dualStack), new Account.Known(own), endsOf(ipv4), new Account.Known(own)));
      assertThat(SocketTable.listenersAt(Set.of(server.getLocalPort())))
          .extracting(Row::userId)
          .containsExactly(own);
    }
  }

  @Test
  void samePortAtAnotherAddressIsAnotherSocket() throws IOException {
    try (ServerSocket server = listen();
        var client = SocketChannel.open(server.getLocalSocketAddress())) {
      var lookalike = new InetSocketAddress("127.0.0.2", client.socket().getLocalPort());

      assertThat(SocketTable.ownersOf(Set.of(new Ends(lookalike, client.getRemoteAddress()))))
          .isEmpty();
    }
  }

  /** The kernel may show the user ID of root for such a socket. */
  @Test
  void closedSocketHasNoOwner() throws IOException {
    try (ServerSocket server = listen()) {
      Ends closed;
      try (var client = SocketChannel.open(server.getLocalSocketAddress())) {
        closed = endsOf(client);
      }

      assertThat(AllowedAccounts.accountIn(SocketTable.ownersOf(Set.of(closed)), closed))
          .isInstanceOf(Account.Unknown.class);
    }
  }
}
