package io.cusinart.benchmarks.kvs;

import io.cusinart.benchmarks.harness.KvsLoad;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Put and linearizable Range of etcd's gRPC API, directly on HTTP/2, which leaves etcd more of the
 * processors than a full client would. Thread-safe.
 */
final class EtcdClient implements AutoCloseable {
  /** A flag for compression and the length precede each message of gRPC. */
  private static final int PREFIX_BYTES = 5;

  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int HEADER_MEMBER = 2;
  private static final int STATUS_LEADER = 4;

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("etcd", true), NioIoHandler.newFactory());
  private final Channel connection;

  private EtcdClient(int port) {
    connection =
        new Bootstrap()
            .group(group)
            .channel(NioSocketChannel.class)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new FlushConsolidationHandler(256, true),
                            Http2FrameCodecBuilder.forClient().build(),
                            new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                  }
                })
            .connect(MemberAddress.HOST, port)
            .syncUninterruptibly()
            .channel();
  }

  /** Connects to the leader, which forwards nothing. Blocks. */
  static EtcdClient ofLeader(List<Integer> ports) {
    for (int port : ports) {
      var client = new EtcdClient(port);
      if (isOfLeader(
          client.call("Maintenance/Status", _ -> {}).orTimeout(30, TimeUnit.SECONDS).join())) {
        return client;
      }
      client.close();
    }
    throw new MeasurementFailure("etcd has no leader");
  }

  /**
   * Compares two numbers of a status: the member in its header, which comes first, and the leader.
   */
  private static boolean isOfLeader(byte[] status) {
    ByteBuf message = Unpooled.wrappedBuffer(status).skipBytes(PREFIX_BYTES + 1);
    ByteBuf header = message.readSlice((int) readVarint(message));
    return readField(header, HEADER_MEMBER) == readField(message, STATUS_LEADER);
  }

  /** Reads a number of all 64 bits from a message of numbers and texts. */
  private static long readField(ByteBuf message, int field) {
    while (message.isReadable()) {
      long tag = readVarint(message);
      long number = readVarint(message);
      if (tag >> 3 == field) {
        return number;
      }
      message.skipBytes((tag & 7) == 0 ? 0 : (int) number);
    }
    return 0;
  }

  private static long readVarint(ByteBuf source) {
    byte next = source.readByte();
    return next >= 0 ? next : (next & 0x7F) | (readVarint(source) << 7);
  }

  CompletionStage<?> put(String key, byte[] value) {
    return call("KV/Put", request -> request.text(KEY, key).bytes(VALUE, value));
  }

  /** Reads a key and tells whether the reply has a value. */
  CompletionStage<Boolean> get(String key) {
    return call("KV/Range", request -> request.text(KEY, key))
        .thenApply(reply -> reply.length > KvsLoad.VALUE_BYTES);
  }

  private CompletableFuture<byte[]> call(String method, Consumer<ProtobufWriter> request) {
    ByteBuf body = Unpooled.buffer().writeZero(PREFIX_BYTES);
    request.accept(new ProtobufWriter(body));
    body.setInt(1, body.readableBytes() - PREFIX_BYTES);
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority(MemberAddress.HOST)
            .path("/etcdserverpb." + method)
            .add("content-type", "application/grpc")
            .add("te", "trailers");
    var handler = new ReplyHandler();
    var stream = new Http2StreamChannelBootstrap(connection).handler(handler).open();
    var _ =
        stream.addListener(_ -> {
          if (!stream.isSuccess()) {
            handler.reply.completeExceptionally(stream.cause());
            return;
          }
          var _ = stream.getNow().write(new DefaultHttp2HeadersFrame(headers));
          var _ = stream.getNow().writeAndFlush(new DefaultHttp2DataFrame(body, true));
        });
    return handler.reply;
  }

  /** Collects the message of a stream. A call that has failed has none. */
  private static final class ReplyHandler extends SimpleChannelInboundHandler<Object> {
    final CompletableFuture<byte[]> reply = new CompletableFuture<>();
    private final ByteArrayOutputStream message = new ByteArrayOutputStream();

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2DataFrame data) {
        message.writeBytes(ByteBufUtil.getBytes(data.content()));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (message.size() == 0) {
        reply.completeExceptionally(new MeasurementFailure("etcd has refused a call"));
      } else {
        reply.complete(message.toByteArray());
      }
    }
  }

  @Override
  public void close() {
    var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
