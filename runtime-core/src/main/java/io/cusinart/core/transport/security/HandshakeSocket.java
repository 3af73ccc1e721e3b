package io.cusinart.core.transport.security;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;

/**
 * A socket that ignores failed writes, for a handshake that only authenticates the server. A server
 * that rejects the client's certificate may close the connection before the client has written its
 * last messages. Not thread-safe.
 */
final class HandshakeSocket extends Socket {

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(super.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        try {
          out.write(bytes, offset, length);
        } catch (IOException _) {
          // If the server has not authenticated itself yet, the next read fails.
        }
      }
    };
  }
}
