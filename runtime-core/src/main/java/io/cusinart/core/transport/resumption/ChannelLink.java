package io.cusinart.core.transport.resumption;

import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.TransportStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A channel that carries the envelopes of a session. Thread-safe.
 *
 * @param <S> the type of sent messages
 * @param <R> the type of received messages
 */
public record ChannelLink<S, R>(
    ChannelSession<S, R> session, CommunicationChannel<Envelope<S>, Envelope<R>> channel)
    implements SessionLink<S> {

  /**
   * Creates a channel whose listener gets only the messages that are new to the session. The
   * session sends over it after {@link ChannelSession#use}.
   */
  public static <S, R> ChannelLink<S, R> create(
      ChannelSession<S, R> session,
      TransportStream stream,
      CommunicationChannel.Format<S, R> format,
      ChannelSettings settings,
      ChannelListener<S, R> listener) {
    var codec = new SessionCodec<>(format.writer(), format.reader());
    var envelopes =
        new CommunicationChannel.Format<>(codec, codec, format.mostSent(), format.mostReceived());
    return new ChannelLink<>(
        session,
        new CommunicationChannel<>(stream, envelopes, settings, new Receiver<>(session, listener)));
  }

  /** Returns the maximum estimated size of a message to send. */
  public long mostSent() {
    return channel.mostSent();
  }

  @Override
  public boolean accepts(int bytes) {
    return channel.takes(bytes);
  }

  @Override
  public boolean send(Envelope<S> envelope) {
    return channel.send(envelope);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    channel.schedule(delay, task);
  }

  @Override
  public boolean isClosed() {
    return channel.isClosed();
  }

  @Override
  public void close() {
    channel.close();
  }

  private record Receiver<S, R>(ChannelSession<S, R> session, ChannelListener<S, R> listener)
      implements ChannelListener<Envelope<S>, Envelope<R>>, Consumer<List<R>> {

    @Override
    public void onMessages(List<Envelope<R>> frame) {
      session.receive(frame, this);
    }

    @Override
    public void accept(List<R> messages) {
      listener.onMessages(messages);
    }

    @Override
    public boolean quiet() {
      return listener.quiet();
    }

    @Override
    public void onClosed(CloseReason reason) {
      listener.onClosed(reason);
    }
  }
}
