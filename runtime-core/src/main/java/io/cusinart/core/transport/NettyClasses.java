package io.cusinart.core.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelException;
import io.netty.channel.nio.NioIoHandler;

/**
 * Initializes the parts of Netty that every connection needs, once for each JVM. A second caller
 * waits for the first, because two threads that initialize classes with cyclic dependencies can
 * deadlock. Thread-safe.
 */
final class NettyClasses {

  static {
    try {
      ChannelBootstraps.ALLOCATOR.directBuffer().release();
      var _ = NioIoHandler.newFactory();
      var _ = new ServerBootstrap();
      var _ = new Bootstrap();
      new DirectWriteSocketChannel.Server().unsafe().closeForcibly();
      new DirectWriteSocketChannel().unsafe().closeForcibly();
    } catch (ChannelException | OutOfMemoryError _) {
      // A lack of descriptors or direct memory must not make this class unusable for good.
    }
  }

  private NettyClasses() {}

  /** Returns when the static initializer has run. */
  static void initialize() {}
}
