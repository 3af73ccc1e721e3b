package io.cusinart.chat.clients;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The connection of one user. The public methods are thread-safe and never block; the others must
 * be called on the connection's event loop.
 */
public final class Client {

  /** Time a user has to receive the last lines before its connection is cut. */
  private static final long LINGER_SECONDS = 5;

  /** Maximum number of lines that were read but not processed. Others wait in the socket. */
  static final int MAX_UNPROCESSED_LINES = 32;

  private final Channel channel;
  private final BroadcastWriter writer;
  private final AtomicInteger unprocessedLines = new AtomicInteger();

  private ClientListener listener = ClientListener.NONE;
  private Runnable onEnded = () -> {};
  private boolean closing;

  Client(Channel channel, BroadcastWriter writer) {
    this.channel = channel;
    this.writer = writer;
  }

  /** Sends a line to the user, after all lines that were sent before. */
  public void send(String line) {
    writer.enqueue(new BroadcastWriter.Send(this, line));
  }

  /** Sends the user all broadcasts from now on. */
  public void subscribe() {
    writer.enqueue(new BroadcastWriter.Subscribe(this));
  }

  /** Stops sending broadcasts to the user. */
  public void unsubscribe() {
    writer.enqueue(new BroadcastWriter.Unsubscribe(this));
  }

  /** Closes the connection after all lines that were sent before and these last ones. */
  public void closeAfter(String... lastLines) {
    writer.enqueue(new BroadcastWriter.Close(this, String.join("\n", lastLines)));
  }

  /** Starts to read the user's input. To be called once. */
  public void startReading(ClientListener inputListener) {
    channel
        .eventLoop()
        .execute(() -> {
          listener = inputListener;
          if (channel.isActive()) {
            channel.config().setAutoRead(true);
          } else {
            inputListener.onDisconnected();
          }
        });
  }

  /** Allows another line to be read, because one was processed. */
  public void lineProcessed() {
    if (unprocessedLines.getAndDecrement() == MAX_UNPROCESSED_LINES) {
      channel.eventLoop().execute(this::updateAutoRead);
    }
  }

  /** Counts a line that is passed to the listener, and stops reading when there are too many. */
  void lineReceived() {
    if (unprocessedLines.incrementAndGet() == MAX_UNPROCESSED_LINES) {
      updateAutoRead();
    }
  }

  /**
   * Starts or stops reading according to the current count, which another thread may have changed
   * in the meantime.
   */
  private void updateAutoRead() {
    channel.config().setAutoRead(closing || unprocessedLines.get() < MAX_UNPROCESSED_LINES);
  }

  /**
   * Writes lines without flushing. Returns false if the user has already left too many lines
   * unread.
   */
  boolean write(ByteBuf lines) {
    if (closing || !channel.isWritable()) {
      lines.release();
      return closing || (channel instanceof DuplexChannel duplex && duplex.isOutputShutdown());
    }
    var _ = channel.write(lines, channel.voidPromise());
    return true;
  }

  void flush() {
    channel.flush();
  }

  /**
   * Writes the last lines and closes the connection, after {@link #LINGER_SECONDS} at the latest.
   */
  void writeAndClose(ByteBuf lastLines) {
    if (closing) {
      lastLines.release();
      return;
    }
    closing = true;
    channel.config().setAutoRead(true);
    channel.writeAndFlush(lastLines).addListener(_ -> closeOutput());
    var timeout = channel.eventLoop().schedule(this::close, LINGER_SECONDS, TimeUnit.SECONDS);
    channel.closeFuture().addListener(_ -> timeout.cancel(false)).addListener(_ -> onEnded.run());
  }

  /**
   * Sets the action for when the server has closed the connection. That may be long after the user
   * did, whose last lines are still sent at the limited rate.
   */
  void whenEnded(Runnable action) {
    onEnded = action;
  }

  /**
   * Closes the output first. If a socket with unread input is closed, TCP resets the connection,
   * and the user loses the lines that it has not read yet.
   */
  private void closeOutput() {
    if (channel instanceof DuplexChannel duplex
        && channel.pipeline().get(SslHandler.class) == null
        && !duplex.isInputShutdown()) {
      var _ = duplex.shutdownOutput();
    } else {
      close();
    }
  }

  /** Returns true if the user's input is ignored, because the connection is being closed. */
  boolean isClosing() {
    return closing;
  }

  ClientListener listener() {
    return listener;
  }

  private void close() {
    var _ = channel.close();
  }
}
