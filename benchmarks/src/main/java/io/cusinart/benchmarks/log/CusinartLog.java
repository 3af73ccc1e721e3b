package io.cusinart.benchmarks.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.benchmarks.harness.LogPeer;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.ConsumeRequest;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import io.cusinart.log.v1.LogProto.GetServersRequest;
import io.cusinart.log.v1.LogProto.GetServersResponse;
import io.cusinart.log.v1.LogProto.ProduceRequest;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The commit log as its users run it, with a gRPC client that talks to the leader. */
public final class CusinartLog implements LogPeer {

  private static final String HOST = "127.0.0.1";
  private static final int WINDOW_BYTES = 4 << 20;
  private static final long TIMEOUT_SECONDS = 120;

  /** Creates the peer. */
  public CusinartLog() {}

  @Override
  public void serve(int member, List<Integer> ports, Path directory) {
    int members = ports.size() / 2;
    Config config =
        ReferenceConf.load("cusinart")
            .withValue(
                "cusinart.log-service.port", ConfigValueFactory.fromAnyRef(ports.get(member)));
    var _ =
        Cusinart.start(
            NodeSettings.defaults()
                .withName("m" + member)
                .withPort(ports.get(members + member))
                .withData(directory.toString())
                .withSeeds(member == 0 ? List.of() : List.of(HOST + ":" + ports.get(members))),
            Extensions.NONE.withPlugins(
                PluginOptions.DEFAULT.withConfig(config).withServices(List.of("log"))));
  }

  @Override
  public Client open(List<Integer> clientPorts, String log) throws Exception {
    URI uri = URI.create("http://" + HOST + ":" + clientPorts.getFirst() + "/logs/" + log);
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var create = HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.noBody()).build();
      HttpResponse<String> reply = http.send(create, HttpResponse.BodyHandlers.ofString());
      if (reply.statusCode() != 200) {
        throw new MeasurementFailure("the log was not created: " + reply.body());
      }
    }
    if (clientPorts.size() > 1) {
      // A cluster that has just grown adds its replicas and moves its leaders within seconds.
      Thread.sleep(Duration.ofSeconds(8));
    }
    return new GrpcLog(clientPorts.getFirst(), log);
  }

  private static final class GrpcLog implements Client {

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final Context loop = vertx.getOrCreateContext();
    private final GrpcClient grpc =
        GrpcClient.client(
            vertx,
            new GrpcClientOptions().setMaxMessageSize(WINDOW_BYTES),
            new HttpClientOptions()
                .setHttp2ClearTextUpgrade(false)
                .setHttp2ConnectionWindowSize(WINDOW_BYTES)
                .setInitialSettings(
                    new Http2Settings()
                        .setInitialWindowSize(WINDOW_BYTES)
                        .setMaxFrameSize(1 << 18)));
    private final String log;
    private final int leader;
    private final int follower;
    private final Semaphore acknowledged = new Semaphore(0);
    private final GrpcClientRequest<Buffer, Buffer> single;

    GrpcLog(int port, String log) throws Exception {
      this.log = log;
      var reply = new CompletableFuture<byte[]>();
      var _ =
          start(
              port,
              "GetServers",
              GetServersRequest.newBuilder().setLog(log).build(),
              reply::complete);
      List<LogProto.Server> servers =
          GetServersResponse.parseFrom(reply.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
              .getServersList();
      this.leader = portOf(servers, true).orElse(port);
      this.follower = portOf(servers, false).orElse(leader);
      this.single = open(leader, "ProduceStream", _ -> acknowledged.release());
    }

    private static Optional<Integer> portOf(List<LogProto.Server> servers, boolean leads) {
      return servers.stream()
          .filter(each -> each.getIsLeader() == leads)
          .findFirst()
          .map(each -> Integer.valueOf(each.getRpcAddr().replaceFirst(".*:", "")));
    }

    private GrpcClientRequest<Buffer, Buffer> open(
        int port, String method, Consumer<byte[]> replies) throws Exception {
      var opened = new CompletableFuture<GrpcClientRequest<Buffer, Buffer>>();
      loop.runOnContext(_ ->
          grpc.request(SocketAddress.inetSocketAddress(port, HOST))
              .onFailure(opened::completeExceptionally)
              .onSuccess(request -> {
                request.fullMethodName("log.v1.Log/" + method);
                request.response().onSuccess(response -> listen(response, replies));
                opened.complete(request);
              }));
      return opened.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void listen(
        GrpcClientResponse<Buffer, Buffer> response, Consumer<byte[]> replies) {
      response.handler(each -> replies.accept(each.getBytes(0, each.length())));
      response.exceptionHandler(_ -> {});
      response.endHandler(_ -> {
        if (response.status() != GrpcStatus.OK) {
          System.err.println(response.status() + ": " + response.statusMessage());
        }
      });
    }

    private GrpcClientRequest<Buffer, Buffer> start(
        int port, String method, MessageLite request, Consumer<byte[]> replies) throws Exception {
      GrpcClientRequest<Buffer, Buffer> call = open(port, method, replies);
      loop.runOnContext(_ -> call.end(Buffer.buffer(request.toByteArray())));
      return call;
    }

    private void send(GrpcClientRequest<Buffer, Buffer> stream, ProduceRequest.Builder request) {
      Buffer bytes = Buffer.buffer(request.setLog(log).build().toByteArray());
      loop.runOnContext(_ -> stream.write(bytes));
    }

    private static void acquire(Semaphore permits, int count) throws InterruptedException {
      if (!permits.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new MeasurementFailure("an append was not acknowledged");
      }
    }

    @Override
    public long produce(byte[] value, int batchBytes, long endNanos) throws Exception {
      int requests = WINDOW_BYTES / batchBytes;
      var window = new Semaphore(requests);
      var stream = open(leader, "ProduceStream", _ -> window.release());
      String producer = UUID.randomUUID().toString();
      long count = 0;
      while (System.nanoTime() < endNanos) {
        var request = ProduceRequest.newBuilder().setProducer(producer).setSequence(count);
        for (int i = Math.max(1, batchBytes / (value.length + 4)); i > 0; i--, count++) {
          request.addRecords(LogProto.Record.newBuilder().setValue(ByteString.copyFrom(value)));
        }
        acquire(window, 1);
        send(stream, request);
      }
      acquire(window, requests);
      loop.runOnContext(_ -> stream.end());
      return count;
    }

    @Override
    public void produceOne(byte[] value) throws InterruptedException {
      var record = LogProto.Record.newBuilder().setValue(ByteString.copyFrom(value));
      send(single, ProduceRequest.newBuilder().setRecord(record));
      acquire(acknowledged, 1);
    }

    private GrpcClientRequest<Buffer, Buffer> follow(
        int port, long from, Consumer<LogProto.Record> records) throws Exception {
      return start(
          port,
          "ConsumeStream",
          ConsumeRequest.newBuilder().setLog(log).setOffset(from).setMax(10_000).build(),
          page ->
              LogStateMachine.parse(ConsumeResponse.parser(), page)
                  .getRecordsList()
                  .forEach(records));
    }

    @Override
    public long consume(long count) throws Exception {
      var done = new CompletableFuture<Long>();
      long[] bytes = {0};
      var stream =
          follow(
              leader,
              0,
              record -> {
                bytes[0] += record.getValue().size();
                if (record.getOffset() == count - 1) {
                  done.complete(bytes[0]);
                }
              });
      try {
        return done.get(10 * TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } finally {
        loop.runOnContext(_ -> stream.cancel());
      }
    }

    @Override
    public void tail(long from, Runnable onRecord) throws Exception {
      var _ = follow(follower, from, _ -> onRecord.run());
    }
  }
}
