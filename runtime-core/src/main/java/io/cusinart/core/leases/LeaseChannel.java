package io.cusinart.core.leases;

import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.transport.ChannelListener;
import io.cusinart.core.transport.CloseReason;
import io.cusinart.core.transport.CommunicationChannel;
import io.cusinart.core.transport.StreamListener;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.TransportStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A lease stream, whose events are passed to the {@link LeaseThread}. Thread-safe. */
final class LeaseChannel implements LeaseLink {
  /** The time for a peer to read the last message and close the stream. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  /** Limit of received frames that wait for the thread; a peer that sends more is cut off. */
  private static final int MAX_WAITING_FRAMES = 10_000;

  /** The parts that all lease streams of a node share. */
  record LeaseTransport(StreamManager streams, LeaseThread thread, LeaseCodec codec) {
    LeaseTransport(StreamManager streams) {
      this(streams, new LeaseThread(), new LeaseCodec());
    }
  }

  /** Receives the events of a stream, on the lease thread. */
  interface Receiver {
    void onMessage(LeaseChannel channel, LeaseMessage message);

    void onClosed(LeaseChannel channel, CloseReason reason);
  }

  private final LeaseTransport transport;
  private final CommunicationChannel<RecordCodec.Encoded, LeaseMessage> channel;
  private final AtomicInteger waitingFrames = new AtomicInteger();

  LeaseChannel(TransportStream stream, LeaseTransport transport, Receiver receiver) {
    this.transport = transport;
    this.channel =
        new CommunicationChannel<>(
            stream,
            LeaseCodec.FORMAT,
            transport.streams().settings().channel(),
            new Forwarder(receiver));
  }

  /** Returns the listener that the transport needs for the stream. */
  StreamListener listener() {
    return channel;
  }

  @Override
  public boolean send(LeaseMessage message) {
    return channel.send(transport.codec().encode(message));
  }

  @Override
  public void sendLast(LeaseMessage message) {
    send(message);
    transport.thread().after(LINGER, this::close);
  }

  @Override
  public void close() {
    channel.close();
  }

  private final class Forwarder implements ChannelListener<RecordCodec.Encoded, LeaseMessage> {
    private final Receiver receiver;

    Forwarder(Receiver receiver) {
      this.receiver = receiver;
    }

    @Override
    public void onMessages(List<LeaseMessage> messages) {
      if (waitingFrames.incrementAndGet() > MAX_WAITING_FRAMES) {
        throw new ProtocolFailure("a lease stream carries more messages than can be handled");
      }
      transport
          .thread()
          .execute(() -> {
            waitingFrames.decrementAndGet();
            messages.forEach(each -> receiver.onMessage(LeaseChannel.this, each));
          });
    }

    @Override
    public void onClosed(CloseReason reason) {
      transport.thread().execute(() -> receiver.onClosed(LeaseChannel.this, reason));
    }
  }
}
