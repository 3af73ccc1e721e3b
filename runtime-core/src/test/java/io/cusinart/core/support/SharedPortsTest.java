package io.cusinart.core.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

final class SharedPortsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void onlyAPortWithAListenerIsServed() throws IOException {
    try (var listener = new ServerSocket(0);
        var reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(LOOPBACK, 0));

      assertThat(isServed(listener.getLocalPort())).isTrue();
      assertThat(isServed(reserved.getLocalPort())).isFalse();
      assertThat(isServed(0)).isFalse();
    }
  }

  private static boolean isServed(int port) {
    return SharedPorts.isServed(new InetSocketAddress(LOOPBACK, port));
  }
}
