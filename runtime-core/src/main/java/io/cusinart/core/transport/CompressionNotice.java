package io.cusinart.core.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.nio.charset.StandardCharsets;

/**
 * If this node cannot read zstd, tells the peer of each new connection. Records the same notice
 * from the peer. The notice is the text of a {@code PING}. Confined to the connection's event loop.
 */
final class CompressionNotice extends ChannelInboundHandlerAdapter {

  static final String NO_ZSTD = "no zstd";

  private static final AttributeKey<Boolean> PEER_LACKS_ZSTD =
      AttributeKey.valueOf(CompressionNotice.class, "peer-lacks-zstd");

  private final boolean readsZstd;

  CompressionNotice(boolean readsZstd) {
    this.readsZstd = readsZstd;
  }

  /** The notice is sent after the connection's own handler has written the preface. */
  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive();
    if (!readsZstd) {
      var _ = context.writeAndFlush(FrameEncoder.text(context.alloc(), FrameKind.PING, NO_ZSTD));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof TransportFrame(FrameKind kind, var body)
        && kind == FrameKind.PING
        && body.toString(StandardCharsets.UTF_8).equals(NO_ZSTD)) {
      context.channel().attr(PEER_LACKS_ZSTD).set(true);
    }
    context.fireChannelRead(message);
  }

  /** Returns {@code wanted}, or lz4 instead of zstd if either node cannot use zstd. */
  static CompressionStrategy choose(Channel channel, CompressionStrategy wanted) {
    boolean missing =
        wanted == CompressionStrategy.ZSTD
            && (channel.hasAttr(PEER_LACKS_ZSTD) || !ZstdLibrary.isLoaded());
    return missing ? CompressionStrategy.LZ4 : wanted;
  }
}
