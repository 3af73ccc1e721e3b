package io.cusinart.core.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the peer of a new connection for how long this node may be silent, for example at a
 * breakpoint, and reports the same notice from the peer. The notice is the text of a {@code PING},
 * which older nodes ignore. Confined to the connection's event loop.
 */
final class PauseNotice extends ChannelInboundHandlerAdapter {

  /** The longest silence that a peer can ask for: the maximum of {@code cluster.remove-after}. */
  static final Duration MAX_PAUSE = Duration.ofHours(1);

  private static final Pattern NOTICE = Pattern.compile("pauses ([0-9]{1,18}) ms");

  private final Duration own;
  private final Consumer<Duration> ofPeer;

  /** Creates a handler that announces {@code own} unless it is zero. */
  PauseNotice(Duration own, Consumer<Duration> ofPeer) {
    this.own = own;
    this.ofPeer = ofPeer;
  }

  /** The notice is sent after the connection's own handler has written the preface. */
  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (own.isPositive()) {
      String notice = "pauses " + own.toMillis() + " ms";
      var _ = context.writeAndFlush(FrameEncoder.text(context.alloc(), FrameKind.PING, notice));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof TransportFrame(FrameKind kind, var body)
        && kind == FrameKind.PING
        && body.isReadable()) {
      Matcher notice = NOTICE.matcher(body.toString(StandardCharsets.UTF_8));
      if (notice.matches()) {
        long millis = Math.min(Long.parseLong(notice.group(1)), MAX_PAUSE.toMillis());
        ofPeer.accept(Duration.ofMillis(millis));
      }
    }
    context.fireChannelRead(message);
  }
}
