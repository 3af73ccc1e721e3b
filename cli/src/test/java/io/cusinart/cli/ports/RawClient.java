package io.cusinart.cli.ports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** A connection that sends and reads only what a test tells it to, also as HTTP/2 frames. */
final class RawClient implements AutoCloseable {

  static final int DATA = 0;
  private static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  static final int END_STREAM = 1;

  private static final int SETTINGS = 4;
  private static final int END_HEADERS = 4;
  private static final int PRIORITY = 0x20;

  record Frame(int type, int flags, int stream, ByteBuffer payload) {}

  private final Socket socket = new Socket();
  private final DataInputStream in;
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private int nextStream = 1;

  RawClient(int port) throws IOException {
    socket.setReceiveBufferSize(16 << 10);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  RawClient send(String text) throws IOException {
    return send(text.getBytes(ISO_8859_1));
  }

  RawClient send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  String readLine() throws IOException {
    var line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("after [" + line + "]");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  /** Returns the first line that contains a text. */
  String readUntil(String part) throws IOException {
    String line = readLine();
    while (!line.contains(part)) {
      line = readLine();
    }
    return line;
  }

  /** Begins HTTP/2, with the default windows of 64 KiB. */
  RawClient startHttp2() throws IOException {
    return send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").frame(SETTINGS, 0, 0, new byte[0]);
  }

  /** Requests a path with an upgrade to HTTP/2. */
  RawClient upgrade(String target) throws IOException {
    send(
        "GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n\r\n"
            .formatted(target));
    readUntil("101 Switching");
    while (!readLine().isEmpty()) {
      // Skips the headers.
    }
    nextStream = 3;
    return startHttp2();
  }

  RawClient frame(int type, int flags, int stream, byte[] payload) throws IOException {
    var frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(stream).put(payload);
    return send(frame.array());
  }

  /** Opens a stream, and returns its number. */
  int open(String method, String target, int flags, String... headers) throws IOException {
    var block = new ByteArrayOutputStream();
    String[] fixed = {
      ":method", method, ":scheme", "http", ":authority", "localhost", ":path", target
    };
    for (String[] fields : Arrays.asList(fixed, headers)) {
      for (int i = 0; i < fields.length; i++) {
        if (i % 2 == 0) {
          block.write(0); // A literal field that is not indexed (RFC 7541, 6.2.2).
        }
        block.write(Math.min(fields[i].length(), 127));
        if (fields[i].length() >= 127) {
          block.write(fields[i].length() - 127);
        }
        block.writeBytes(fields[i].getBytes(ISO_8859_1));
      }
    }
    frame(HEADERS, flags | END_HEADERS, nextStream, block.toByteArray());
    nextStream += 2;
    return nextStream - 2;
  }

  /** Opens a gRPC call of the log. */
  int call(String method) throws IOException {
    return open("POST", "/log.v1.Log/" + method, 0, "content-type", "application/grpc");
  }

  /** Returns a gRPC message, or its beginning. */
  static byte[] message(int announced, byte... bytes) {
    return ByteBuffer.allocate(5 + bytes.length).put((byte) 0).putInt(announced).put(bytes).array();
  }

  /** Returns the next frame of one of these types. */
  Frame read(int... types) throws IOException {
    while (true) {
      int head = in.readInt();
      var frame =
          new Frame(
              head & 0xFF,
              in.readUnsignedByte(),
              in.readInt(),
              ByteBuffer.wrap(in.readNBytes(head >>> 8)));
      if (Arrays.stream(types).anyMatch(each -> each == frame.type())) {
        return frame;
      }
    }
  }

  /** Sends zeros on the newest stream as its window allows, or until the server replies. */
  void sendZeros(int bytes) throws IOException {
    int stream = nextStream - 2;
    var part = new byte[16_000];
    for (int window = 65_000, left = bytes; left > 0; left -= part.length, window -= part.length) {
      while (window < part.length) {
        Frame next = read(WINDOW_UPDATE, HEADERS, RST_STREAM);
        if (next.type() != WINDOW_UPDATE) {
          return;
        }
        window += next.stream() == stream ? next.payload().getInt() : 0;
      }
      frame(DATA, 0, stream, part);
    }
  }

  /** Returns the next headers or trailers. No earlier ones may have been skipped. */
  Map<String, String> readHeaders() throws IOException {
    Frame frame = read(HEADERS);
    frame.payload().position((frame.flags() & PRIORITY) == 0 ? 0 : 5);
    var headers = new HashMap<String, String>();
    try {
      decoder
          .decodeHeaders(frame.stream(), Unpooled.wrappedBuffer(frame.payload()))
          .forEach(each -> headers.put(each.getKey().toString(), each.getValue().toString()));
    } catch (Http2Exception malformed) {
      throw new IOException(malformed);
    }
    return headers;
  }

  /** Names the server's end of the connection by its local and its remote port. */
  String ports() {
    return socket.getPort() + "-" + socket.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
