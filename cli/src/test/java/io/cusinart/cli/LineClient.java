package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client of a line protocol, like {@code nc}. Not thread-safe. */
public final class LineClient implements AutoCloseable {

  private final Socket socket;
  private final BufferedReader in;

  public LineClient(int port) throws IOException {
    socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
    socket.setSoTimeout((int) UpProcess.TIMEOUT.toMillis());
    socket.setTcpNoDelay(true);
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  /** Connects to the chat, and waits until the user has joined. */
  public static LineClient logIn(int port, String name) throws IOException {
    var user = new LineClient(port);
    user.send(name);
    user.skipTo("*** " + name + " has connected");
    return user;
  }

  public void send(String line) throws IOException {
    send((line + "\n").getBytes(UTF_8));
  }

  void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  @Nullable String readLine() throws IOException {
    return in.readLine();
  }

  public String ask(String line) throws IOException {
    send(line);
    return Objects.requireNonNull(readLine(), "the connection has ended");
  }

  public void skipTo(String expected) throws IOException {
    for (String line = readLine(); !expected.equals(line); line = readLine()) {
      if (line == null) {
        throw new EOFException("the connection has ended before: " + expected);
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
