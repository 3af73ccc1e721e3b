package io.cusinart.core.peers;

import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.TransportStream;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A stream that a peer has opened for its calls and messages in one protocol. */
final class AcceptedStream<Q, R> implements ChannelListener<Object, Q> {

  private final TransportStream stream;
  private final StreamOpening opening;
  private final MessageCodec<Q> requests;
  private final PeerInbox<Q, R> inbox;
  private final Consumer<AcceptedStream<Q, R>> onClosed;

  /** Set at once when the stream is closed, so that nothing is handled after that. */
  private volatile boolean ended;

  /** Size of the messages that were read and not delivered. Used on the event loop only. */
  private long readBytes;

  /**
   * Creates the listener of a stream. {@link #listen} starts it.
   *
   * @param onClosed called with this object when the stream has ended
   */
  AcceptedStream(
      TransportStream stream,
      StreamOpening opening,
      MessageCodec<Q> requests,
      PeerInbox<Q, R> inbox,
      Consumer<AcceptedStream<Q, R>> onClosed) {
    this.stream = stream;
    this.opening = opening;
    this.requests = requests;
    this.inbox = inbox;
    this.onClosed = onClosed;
  }

  /** Returns the listener of the stream's frames, which passes the messages to the inbox. */
  StreamListener listen(PeerProtocol<Q, R> protocol, ChannelSettings settings) {
    inbox.replaceStream(stream);
    return new CommunicationChannel<>(
        stream, PeerFormats.ofHandler(protocol, this::read), settings, this);
  }

  private @Nullable Q read(ProtobufReader source) {
    readBytes += source.remaining();
    return requests.read(source);
  }

  /** Returns the incarnation of this node that the peer has opened the stream for. */
  long to() {
    return opening.to();
  }

  void close() {
    ended = true;
    stream.close();
  }

  @Override
  public void onMessages(List<Q> messages) {
    long bytes = readBytes;
    readBytes = 0;
    if (!ended) {
      inbox.onMessages(stream, messages, bytes);
    }
  }

  @Override
  public void onRequest(Q request, Consumer<? super Object> reply) {
    readBytes = 0;
    if (!ended) {
      inbox.onRequest(request, answer -> sendReply(answer, reply));
    }
  }

  private void sendReply(Object answer, Consumer<? super Object> reply) {
    if (!ended) {
      reply.accept(answer);
    }
  }

  @Override
  public boolean quiet() {
    return true;
  }

  @Override
  public void onClosed(CloseReason reason) {
    onClosed.accept(this);
  }
}
