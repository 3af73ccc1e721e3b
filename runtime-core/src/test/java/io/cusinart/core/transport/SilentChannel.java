package io.cusinart.core.transport;

/** Gives the tests of other packages a listener for a stream on which nothing is sent. */
public final class SilentChannel {

  private SilentChannel() {}

  /** Returns a channel that keeps the stream open. */
  public static StreamListener on(TransportStream stream) {
    return Peers.channel(stream, new Peers.RecordingListener());
  }
}
