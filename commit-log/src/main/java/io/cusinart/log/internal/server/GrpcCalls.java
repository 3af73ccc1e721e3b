package io.cusinart.log.internal.server;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.http.internal.ClientExchange;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogStateMachine;
import io.cusinart.log.internal.proto.StandardProto.HealthRequest;
import io.cusinart.log.internal.proto.StandardProto.HealthResponse;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.v1.LogProto.ConsumeRequest;
import io.cusinart.log.v1.LogProto.GetServersRequest;
import io.cusinart.log.v1.LogProto.ProduceResponse;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.WireFormat;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code log.v1.Log} and {@code grpc.health.v1.Health}. Used on the event loop of its port
 * only, except for {@link #shutDown}.
 */
final class GrpcCalls {

  private static final String SERVICE = "log.v1.Log";
  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(1);

  private final LogConnection connection;
  private final LogClient client;
  private final AccessList access;
  private final PageBudget budget;
  private final Consumer<LogFailure> onFailure;
  private final Set<GrpcCall> open = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;
  private int produceStreams;

  /** The request that Vert.x is turning into a call; a call does not expose its request. */
  private @Nullable ClientExchange arriving;

  GrpcCalls(
      LogConnection connection,
      AccessList access,
      PageBudget budget,
      Consumer<LogFailure> onFailure) {
    this.connection = connection;
    this.client = connection.client();
    this.access = access;
    this.budget = budget;
    this.onFailure = onFailure;
  }

  static LogFailure stopping() {
    return Code.UNAVAILABLE.failure("the server is stopping; use another one");
  }

  /** Returns the number of open calls. Thread-safe. */
  int openCalls() {
    return open.size();
  }

  /** Refuses further calls, and ends the streams once their appends have their replies. */
  void shutDown() {
    stopping = true;
    open.forEach(GrpcCall::shutDown);
  }

  /** Returns the handler of the HTTP/2 requests that are gRPC calls. */
  Handler<HttpServerRequest> handler(Vertx vertx) {
    var options =
        new GrpcServerOptions()
            .setMaxMessageSize(AppendRequest.MAX_REQUEST_BYTES)
            .removeEnabledFormat(WireFormat.JSON);
    GrpcServer server = GrpcServer.server(vertx, options).callHandler(this::handle);
    return request -> {
      arriving = ClientExchange.of(request);
      server.handle(request);
      arriving = null;
    };
  }

  private void handle(GrpcServerRequest<Buffer, Buffer> request) {
    var call = new GrpcCall(request, requireNonNull(arriving), budget, onFailure);
    open.add(call);
    call.whenEnded(() -> open.remove(call));
    try {
      HttpCalls.requireRole(request.connection());
      if (stopping) {
        throw stopping();
      }
      route(request, call);
    } catch (LogFailure refused) {
      call.fail(refused);
    }
  }

  private void route(GrpcServerRequest<Buffer, Buffer> request, GrpcCall call) {
    AccessList.Caller caller = access.callerOf(request.connection());
    switch (request.fullMethodName()) {
      case SERVICE + "/Produce" -> call.onWholeRequest(bytes -> produce(call, bytes, caller));
      case SERVICE + "/Consume" -> call.onRequest(bytes -> consume(call, consumeOf(bytes), caller));
      case SERVICE + "/ProduceStream" -> {
        produceStreams++;
        call.whenEnded(() -> produceStreams--);
        new ProduceStream(call, client, caller, () -> produceStreams).start();
      }
      case SERVICE + "/ConsumeStream" ->
          call.onRequest(
              bytes -> new ConsumeStream(call, consumeOf(bytes), client, caller).start());
      case SERVICE + "/GetServers" ->
          call.onRequest(bytes -> {
            String log = LogStateMachine.parse(GetServersRequest.parser(), bytes).getLog();
            call.after(connection.servers(log), call::reply);
          });
      case "grpc.health.v1.Health/Check" -> call.onRequest(bytes -> checkHealth(call, bytes));
      case "grpc.health.v1.Health/Watch" ->
          call.onRequest(bytes -> {
            call.onShutdown(() -> call.fail(stopping()));
            call.setQuiet(true);
            watchHealth(call, bytes, HealthResponse.getDefaultInstance());
          });
      default ->
          call.fail(
              Code.UNIMPLEMENTED.failure(
                  "there is no method [%s]; log.proto has those of %s",
                  HealthIssue.oneLine(request.fullMethodName(), 100), SERVICE));
    }
  }

  private static ConsumeRequest consumeOf(byte[] bytes) {
    return LogStateMachine.parse(ConsumeRequest.parser(), bytes);
  }

  private void produce(GrpcCall call, byte[] bytes, AccessList.Caller caller) {
    Operation append = AppendRequest.decode(bytes);
    caller.require(AccessList.Action.PRODUCE, append.getLog());
    call.after(
        client.execute(append),
        result -> call.reply(ProduceResponse.newBuilder().setOffset(result.getOffset()).build()));
  }

  private void consume(GrpcCall call, ConsumeRequest request, AccessList.Caller caller) {
    String log = LogClient.on(request.getLog()).getLog();
    caller.require(AccessList.Action.CONSUME, log);
    int max = Math.max(1, ConsumeStream.maxOf(request));
    PageBudget pages = call.pages();
    // A page may be dropped and read again, so each attempt has a cursor of its own.
    var cursor = new AtomicReference<>(ConsumeStream.cursorOf(request, client));
    call.after(
        pages.withRetry(() ->
            pages.read(bytes ->
                cursor
                    .updateAndGet(_ -> ConsumeStream.cursorOf(request, client))
                    .require(max, bytes))),
        page -> {
          ConsumeStream.send(call, request, page, cursor.get());
          call.end();
          pages.release();
        });
  }

  private HealthResponse healthOf(byte[] request) {
    String service = LogStateMachine.parse(HealthRequest.parser(), request).getService();
    HealthResponse.Builder health =
        HealthResponse.newBuilder().setStatus(HealthResponse.Serving.SERVICE_UNKNOWN);
    if (service.isEmpty() || service.equals(SERVICE)) {
      health.setStatus(
          connection.isServing()
              ? HealthResponse.Serving.SERVING
              : HealthResponse.Serving.NOT_SERVING);
    }
    return health.build();
  }

  private void checkHealth(GrpcCall call, byte[] request) {
    HealthResponse health = healthOf(request);
    if (health.getStatus() == HealthResponse.Serving.SERVICE_UNKNOWN) {
      throw Code.NOT_FOUND.failure("the service is unknown; ask for %s or for none", SERVICE);
    }
    call.reply(health);
  }

  private void watchHealth(GrpcCall call, byte[] request, HealthResponse sent) {
    HealthResponse health = healthOf(request);
    if (!health.equals(sent)) {
      call.send(health);
    }
    var due = new CompletableFuture<Boolean>();
    var _ = client.scheduler().after(HEALTH_INTERVAL, () -> due.complete(true));
    call.after(due, _ -> watchHealth(call, request, health));
  }
}
