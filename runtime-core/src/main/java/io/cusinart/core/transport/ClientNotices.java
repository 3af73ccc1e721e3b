package io.cusinart.core.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the peer of a new connection for how long this node may be silent, for example at a
 * breakpoint, and whether it uses a relay. Passes the peer's notices to the connection. A notice is
 * the text of a {@code PING}. Confined to the connection's event loop.
 */
final class ClientNotices extends ChannelInboundHandlerAdapter {

  /** The longest silence that a peer can ask for: the maximum of {@code cluster.remove-after}. */
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  private static final String RELAYED = "relayed";
  private static final Pattern PAUSES = Pattern.compile("pauses ([0-9]{1,18}) ms");

  private static final AttributeKey<Boolean> IS_RELAYED =
      AttributeKey.valueOf(ClientNotices.class, RELAYED);

  private final Duration longestPause;
  private final Connection connection;

  /** Creates a handler that announces {@code longestPause} unless it is zero. */
  ClientNotices(Duration longestPause, Connection connection) {
    this.longestPause = longestPause;
    this.connection = connection;
  }

  /** Records that a socket leads through a relay, before it becomes a connection. Thread-safe. */
  static void markRelayed(Channel channel) {
    channel.attr(IS_RELAYED).set(true);
  }

  /** The notices are sent after the connection's own handler has written the preface. */
  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (longestPause.isPositive()) {
      connection.send(FrameKind.PING, "pauses " + longestPause.toMillis() + " ms");
    }
    if (context.channel().hasAttr(IS_RELAYED)) {
      connection.send(FrameKind.PING, RELAYED);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof TransportFrame(FrameKind kind, var body)
        && kind == FrameKind.PING
        && body.isReadable()) {
      onNotice(body.toString(StandardCharsets.UTF_8));
    }
    context.fireChannelRead(message);
  }

  private void onNotice(String notice) {
    Matcher pauses = PAUSES.matcher(notice);
    if (pauses.matches()) {
      long millis = Math.min(Long.parseLong(pauses.group(1)), MAX_PAUSE.toMillis());
      connection.allowSilence(Duration.ofMillis(millis));
    } else if (notice.equals(RELAYED)) {
      connection.markRelayed();
    }
  }
}
