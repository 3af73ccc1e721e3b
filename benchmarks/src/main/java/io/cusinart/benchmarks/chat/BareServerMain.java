package io.cusinart.benchmarks.chat;

import io.cusinart.process.ParentWatch;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.ChannelMatchers;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.util.concurrent.GlobalEventExecutor;

/**
 * The baseline: a broadcast server that uses only Netty. The argument is its {@code PORT}. Sends
 * each line to all clients. It has the event loops and socket options of the chat server, but no
 * names and no limits.
 */
final class BareServerMain {

  private static final int MAX_LINE_BYTES = 4_096;

  private BareServerMain() {}

  /** Starts the server. Its threads keep the JVM alive. */
  public static void main(String[] args) throws InterruptedException {
    ParentWatch.exitWithParent();
    var clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    new ServerBootstrap()
        .group(
            new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(), NioIoHandler.newFactory()))
        .channel(NioServerSocketChannel.class)
        .option(ChannelOption.SO_REUSEADDR, true)
        .option(ChannelOption.SO_BACKLOG, 4_096)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(
            ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 256, 8_192))
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel
                    .pipeline()
                    .addLast(new LineBasedFrameDecoder(MAX_LINE_BYTES, false, false))
                    .addLast(new Broadcast(clients));
              }
            })
        .bind("127.0.0.1", Integer.parseInt(args[0]))
        .sync();
    System.out.println(ChatServerMain.UP);
  }

  private static final class Broadcast extends ChannelInboundHandlerAdapter {
    private final ChannelGroup clients;

    Broadcast(ChannelGroup clients) {
      this.clients = clients;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      clients.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object line) {
      var _ = clients.write(line, ChannelMatchers.all(), true);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      clients.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
      var _ = context.close();
    }
  }
}
