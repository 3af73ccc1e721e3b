package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.TestSeed;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.settings.PoolSettings;
import io.cusinart.core.settings.TransportSettings;
import io.netty.buffer.ByteBuf;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Fixtures for tests of connections between nodes. */
final class Peers {

  static final int MAGIC = 0x31;
  static final int MIB = 1_024 * 1_024;

  /** Writes byte arrays unchanged; those that start with 'o' keep their order. */
  static final MessageWriter<byte[]> WRITER = writer(_ -> {});

  static final MessageReader<byte[]> READER = ProtobufReader::rest;

  static final ConnectionPool.Limit ONE_CONNECTION =
      new ConnectionPool.Limit(1, "cusinart.transport.connections-per-peer");

  private Peers() {}

  /**
   * Returns a writer like {@link #WRITER} that passes each written message to {@code written}, on
   * the writing thread.
   */
  static MessageWriter<byte[]> writer(Consumer<byte[]> written) {
    return new MessageWriter<>() {
      @Override
      public int weigh(byte[] message) {
        return message.length;
      }

      @Override
      public void write(byte[] message, ByteBuf target) {
        target.writeBytes(message);
        written.accept(message);
      }

      @Override
      public boolean keepsOrder(byte[] message) {
        return message.length > 0 && message[0] == 'o';
      }
    };
  }

  /**
   * Returns a random generator whose seed is printed, and can be set by {@code cusinart.test.seed}.
   */
  static Random random(String test) {
    long seed = TestSeed.get();
    System.out.println(test + " cusinart.test.seed=" + seed);
    return new Random(seed);
  }

  static CommunicationChannel.Format<byte[], byte[]> format(long most) {
    return new CommunicationChannel.Format<>(WRITER, READER, most, most);
  }

  /** Returns settings with two connections to each peer and short timeouts. */
  static PoolSettings pool() {
    return new PoolSettings(
        2,
        Duration.ofMillis(300),
        3,
        Duration.ofSeconds(5),
        Duration.ofSeconds(30),
        Duration.ofMillis(500),
        Duration.ofSeconds(5));
  }

  static PoolSettings withNegotiateTimeout(Duration timeout) {
    PoolSettings like = pool();
    return new PoolSettings(
        like.connectionsPerPeer(),
        like.connectTimeout(),
        like.connectAttempts(),
        timeout,
        like.idleClose(),
        like.keepAlive(),
        like.silence());
  }

  static PoolSettings withIdleTimes(Duration idleClose, Duration keepAlive, Duration silence) {
    PoolSettings like = pool();
    return new PoolSettings(
        like.connectionsPerPeer(),
        like.connectTimeout(),
        like.connectAttempts(),
        like.negotiateTimeout(),
        idleClose,
        keepAlive,
        silence);
  }

  static TransportSettings settings(PoolSettings pool) {
    return new TransportSettings(true, 0, 0, 2, 1_024, pool, channel("none"));
  }

  static ChannelSettings channel(String compression) {
    return new ChannelSettings(compression, 1_024, 64L * MIB);
  }

  static StreamManager start(PoolSettings pool) {
    return StreamManager.start(settings(pool), "127.0.0.1");
  }

  /** Creates a channel over this stream with this listener. */
  static CommunicationChannel<byte[], byte[]> channel(
      TransportStream stream, RecordingListener heard) {
    return new CommunicationChannel<>(stream, format(64L * MIB), channel("none"), heard);
  }

  static CompletionStage<CommunicationChannel<byte[], byte[]>> open(
      StreamManager from, InetSocketAddress to, RecordingListener heard) {
    return from.negotiate(to, MAGIC, new byte[0], stream -> channel(stream, heard));
  }

  /**
   * Waits at most ten seconds for the result; throws the original exception if the stage failed.
   */
  static <T> T resultOf(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  /** A channel listener that records all calls. */
  static final class RecordingListener implements ChannelListener<byte[], byte[]> {
    final BlockingQueue<List<byte[]>> batches = new LinkedBlockingQueue<>();
    final CompletableFuture<CloseReason> closed = new CompletableFuture<>();
    volatile BiConsumer<byte[], Consumer<? super byte[]>> onRequest =
        (message, reply) -> reply.accept(message);
    volatile Consumer<List<byte[]>> onMessages = batches::add;
    volatile boolean quiet;

    @Override
    public boolean quiet() {
      return quiet;
    }

    @Override
    public void onMessages(List<byte[]> messages) {
      onMessages.accept(messages);
    }

    @Override
    public void onRequest(byte[] message, Consumer<? super byte[]> reply) {
      onRequest.accept(message, reply);
    }

    @Override
    public void onClosed(CloseReason reason) {
      closed.complete(reason);
    }
  }

  static byte[] frame(FrameKind kind, byte... body) {
    return ByteBuffer.allocate(5 + body.length)
        .putInt(1 + body.length)
        .put((byte) kind.number)
        .put(body)
        .array();
  }

  /** A peer that reads and writes single frames, so that it can violate the protocol. */
  static final class RawPeer implements AutoCloseable {
    final Socket socket;
    private final DataInputStream in;

    RawPeer(Socket socket) throws IOException {
      this.socket = socket;
      this.in = new DataInputStream(socket.getInputStream());
      socket.setSoTimeout(10_000);
    }

    /** Connects to a node and opens a stream. */
    static RawPeer opened(InetSocketAddress to) throws IOException {
      var socket = new Socket();
      // A small buffer, so that a peer that does not read soon blocks the sender.
      socket.setReceiveBufferSize(16 * 1_024);
      socket.connect(to);
      var raw = new RawPeer(socket);
      raw.write(ByteBuffer.allocate(4).putInt(FrameDecoder.PREFACE).array());
      raw.write(frame(FrameKind.OPEN, (byte) MAGIC));
      raw.expect(FrameKind.ACCEPT);
      return raw;
    }

    static RawPeer accepted(ServerSocket server) throws IOException {
      var raw = new RawPeer(server.accept());
      if (raw.in.readInt() != FrameDecoder.PREFACE) {
        throw new IOException("no preface");
      }
      return raw;
    }

    void write(byte[] bytes) throws IOException {
      socket.getOutputStream().write(bytes);
    }

    /** Returns the body of the next frame, which must be of this kind; skips pings. */
    byte[] expect(FrameKind wanted) throws IOException {
      while (true) {
        byte[] body = new byte[in.readInt() - 1];
        var kind = FrameKind.of(in.readUnsignedByte() & FrameEncoder.KIND_MASK);
        in.readFully(body);
        if (kind == wanted) {
          return body;
        }
        if (kind != FrameKind.PING) {
          throw new IOException(kind + " where " + wanted + " is expected");
        }
      }
    }

    /** Reads until the node closes the connection. */
    void expectEnd() throws IOException {
      try {
        while (in.read() >= 0) {
          // Frames before the end are ignored.
        }
      } catch (java.net.SocketException reset) {
        // A reset is an end as well.
      }
    }

    /** Resets the connection, as a crash or network failure does. */
    void reset() throws IOException {
      socket.setSoLinger(true, 0);
      socket.close();
    }

    @Override
    public void close() {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /**
   * Opens a server socket that accepts connections, up to the system's backlog, but never answers.
   */
  static ServerSocket listening(int backlog) throws IOException {
    return new ServerSocket(0, backlog, InetAddress.getLoopbackAddress());
  }

  static InetSocketAddress addressOf(ServerSocket socket) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
  }

  static void assertFailsWith(CompletionStage<?> stage, NegotiationFailure.Kind kind, String text) {
    assertThatThrownBy(() -> resultOf(stage))
        .isInstanceOfSatisfying(
            NegotiationFailure.class, failure -> assertThat(failure.kind()).isEqualTo(kind))
        .hasMessageContaining(text)
        .hasMessageNotContaining("\n");
  }
}
