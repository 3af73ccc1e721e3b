package io.cusinart.chat.clients;

import io.cusinart.core.support.text.HttpLines;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.ChannelOutputShutdownException;
import io.netty.handler.codec.TooLongFrameException;

/** Passes the lines and events of a connection on to the {@link ClientListener}. */
final class ClientHandler extends SimpleChannelInboundHandler<String> {

  private final Client client;
  private Runnable onLine = () -> {};
  private boolean hasLine;
  private boolean isHttp;

  ClientHandler(Client client) {
    this.client = client;
  }

  /** Sets an action that runs for each line of the user. */
  void onLine(Runnable action) {
    onLine = action;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, String line) {
    if (!hasLine && HttpLines.isRequest(line)) {
      isHttp = true;
      client.closeAfter("This port is for a chat client such as nc, not for HTTP.");
    }
    hasLine = true;
    if (!isHttp && !client.isClosing()) {
      onLine.run();
      client.lineReceived();
      client.listener().onLine(line);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownReadComplete && client.isClosing()) {
      var _ = context.close();
    } else if (event instanceof ChannelInputShutdownReadComplete || event instanceof InputClosed) {
      client.listener().onInputClosed();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    client.listener().onDisconnected();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    if (thrown instanceof TooLongFrameException) {
      client.listener().onLineTooLong();
    } else if (!(thrown instanceof ChannelOutputShutdownException)) {
      var _ = context.close();
    }
  }
}
