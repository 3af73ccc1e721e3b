package io.cusinart.kvs.resp;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A client that shows the bytes of each reply as text. Not thread-safe. */
public final class RawClient implements AutoCloseable {

  private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(30).toMillis();

  private final Socket socket = new Socket();
  private final InputStream in;
  private final OutputStream out;

  /** Connects to a port of this machine. */
  public RawClient(int port) throws IOException {
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
    out = socket.getOutputStream();
  }

  /** Returns a request in the form of the protocol. */
  static String encode(String... parts) {
    var text = new StringBuilder("*" + parts.length + "\r\n");
    for (String each : parts) {
      text.append('$').append(each.length()).append("\r\n").append(each).append("\r\n");
    }
    return text.toString();
  }

  /** Sends text as it is. */
  void send(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    out.flush();
  }

  /** Sends a request and returns the reply. */
  public String call(String... parts) throws IOException {
    send(encode(parts));
    return readReply();
  }

  /** Returns the next reply as it came, with {@code |} for each end of a line. */
  String readReply() throws IOException {
    var reply = new ByteArrayOutputStream();
    copyReply(reply);
    return reply.toString(StandardCharsets.ISO_8859_1).replace("\r\n", "|");
  }

  private void copyReply(ByteArrayOutputStream target) throws IOException {
    String line = copyLine(target);
    switch (line.charAt(0)) {
      case '$', '=' -> copyBytes(Integer.parseInt(line.substring(1)) + 2, target);
      case '*', '~' -> copyReplies(Integer.parseInt(line.substring(1)), target);
      case '%' -> copyReplies(2 * Integer.parseInt(line.substring(1)), target);
      default -> {
        // The line is the whole reply.
      }
    }
  }

  private void copyReplies(int count, ByteArrayOutputStream target) throws IOException {
    for (int i = 0; i < count; i++) {
      copyReply(target);
    }
  }

  private void copyBytes(int count, ByteArrayOutputStream target) throws IOException {
    if (count > 1) {
      byte[] bytes = in.readNBytes(count);
      target.write(bytes, 0, bytes.length);
    }
  }

  private String copyLine(ByteArrayOutputStream target) throws IOException {
    var line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("closed after [" + line + "]");
      }
      line.append((char) c);
      target.write(c);
    }
    target.write('\n');
    return line.toString().strip();
  }

  /** Returns whether the server has closed the connection and sent nothing more. */
  boolean isAtEnd() throws IOException {
    return in.read() < 0;
  }

  /** Makes {@link #close} reset the connection, so that it does not stay in TIME_WAIT. */
  public void resetOnClose() throws IOException {
    socket.setSoLinger(true, 0);
  }

  /** Ends what this client sends; it can still read. */
  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
