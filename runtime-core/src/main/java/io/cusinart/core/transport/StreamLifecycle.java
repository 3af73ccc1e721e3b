package io.cusinart.core.transport;

import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of the one stream that a connection can carry: requested, open, ended by this node, or
 * none. Confined to the connection's event loop.
 *
 * <pre>
 *            request            accepted             end              END received
 *   (none) ──────────> requested ──────> open ──────────────> ending ─────────────> (none)
 *      │                                  ^  │ END received                            ^
 *      └──────────────────────────────────┘  └─────────────────────────────────────────┘
 *            OPEN received
 * </pre>
 */
final class StreamLifecycle {

  /** A stream that this node has requested and the peer has not yet accepted. */
  private record PendingOpen(Runnable accepted, Consumer<NegotiationFailure> failed) {}

  private final Connection connection;
  private final Connection.Owner owner;
  private @Nullable PendingOpen pendingOpen;
  private @Nullable TransportStream stream;
  private @Nullable StreamListener listener;
  private boolean endSent;

  StreamLifecycle(Connection connection, Connection.Owner owner) {
    this.connection = connection;
    this.owner = owner;
  }

  /** Returns whether there is no stream, so that one can be opened. */
  boolean isFree() {
    return stream == null;
  }

  /** Returns whether this node has ended a stream and the peer has not confirmed it yet. */
  boolean isEnding() {
    return endSent;
  }

  /** Returns whether frames of this stream may be sent. */
  boolean carries(TransportStream candidate) {
    return stream == candidate && !endSent;
  }

  /** Requests a stream from the peer. There must be no other. */
  <L extends StreamListener> void request(StreamRequest<L> request, CompletableFuture<L> opened) {
    var asked = new TransportStream(connection);
    stream = asked;
    pendingOpen =
        new PendingOpen(
            () -> {
              L made = request.listenTo(asked);
              listener = made;
              opened.complete(made);
            },
            opened::completeExceptionally);
    connection.flush(request.toFrame(connection.channel().alloc()));
  }

  /** Ends this stream. Returns false if it has already ended. */
  boolean end(TransportStream candidate) {
    if (!carries(candidate) || pendingOpen != null) {
      return false;
    }
    endSent = true;
    connection.permitDirectWrites(null);
    connection.send(FrameKind.END, "");
    notifyClosed(CloseReason.planned("ended here"));
    return true;
  }

  /** Fails the pending request and ends the stream, because the connection closes. */
  void close(CloseReason why) {
    PendingOpen asked = pendingOpen;
    pendingOpen = null;
    stream = null;
    if (asked != null) {
      asked.failed().accept(connection.unreachable(why.detail()));
    }
    notifyClosed(why);
  }

  /** Handles a peer's request to open a stream. */
  void onOpen(ByteBuf body) {
    if (!connection.accepted() || stream != null || !body.isReadable()) {
      throw new ProtocolFailure("a stream opened where none is allowed");
    }
    if (!connection.channel().isWritable()) {
      throw new ProtocolFailure("streams opened without reading the replies");
    }
    int magic = body.readUnsignedByte();
    StreamHandler handler = owner.handler(magic);
    if (handler == null) {
      connection.send(
          FrameKind.REFUSE, "nobody here takes streams of magic 0x%02x".formatted(magic));
      return;
    }
    var offered = new TransportStream(connection);
    stream = offered;
    try {
      owner.authorize(magic, connection);
      StreamListener accepted = handler.accept(offered, body);
      if (accepted instanceof SocketHandover(Consumer<RawSocket> next)) {
        connection.handOver(next);
      } else {
        listener = accepted;
        connection.send(FrameKind.ACCEPT, "");
        connection.permitDirectWrites(offered);
      }
    } catch (StreamRejectedException refused) {
      stream = null;
      connection.send(FrameKind.REFUSE, refused.why());
    }
  }

  /** Handles the peer's acceptance of the requested stream. */
  void onAccept() {
    PendingOpen asked = pendingOpen;
    if (asked == null) {
      throw new ProtocolFailure("a stream accepted that was not asked for");
    }
    // The request is still registered as pending here. If the creation of the listener fails, the
    // connection is closed, which also fails the request.
    asked.accepted().run();
    pendingOpen = null;
    connection.permitDirectWrites(stream);
  }

  /** Handles the peer's refusal of the requested stream. */
  void onRefuse(String why) {
    PendingOpen asked = pendingOpen;
    if (asked == null) {
      throw new ProtocolFailure("a stream refused that was not asked for");
    }
    pendingOpen = null;
    release();
    asked
        .failed()
        .accept(
            new NegotiationFailure(
                NegotiationFailure.Kind.STREAM_REFUSED,
                "%s refuses: %s".formatted(connection.peer(), why),
                why.endsWith(StreamRejectedException.MISSING_PROTOCOL)));
  }

  /** Handles the end of the stream by the peer, or its confirmation. */
  void onEnd() {
    if (stream == null || pendingOpen != null) {
      throw new ProtocolFailure("the end of a stream that is not open");
    }
    if (!endSent) {
      connection.permitDirectWrites(null);
      connection.send(FrameKind.END, "");
      notifyClosed(CloseReason.planned("ended by the peer"));
    }
    release();
  }

  private void release() {
    endSent = false;
    stream = null;
    connection.onStreamReleased();
  }

  /** Passes a frame of the stream to its listener. */
  void onFrame(FrameKind kind, ByteBuf body) {
    if (stream == null || pendingOpen != null) {
      throw new ProtocolFailure("a frame of a stream that is not open");
    }
    StreamListener current = listener;
    // Frames that arrive after this node has ended the stream are dropped.
    if (current != null) {
      current.onFrame(kind, body);
    }
  }

  /** Tells the listener that the connection has become writable again. */
  void onWritable() {
    if (listener != null) {
      listener.onWritable();
    }
  }

  private void notifyClosed(CloseReason why) {
    StreamListener current = listener;
    listener = null;
    if (current != null) {
      current.onClosed(why);
    }
  }
}
