package io.cusinart.log.internal.server;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.http.HttpEndpoint;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.client.LogServiceSettings;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The front ends of the commit log on one node: HTTP and gRPC on one port, and commands.
 * Thread-safe.
 */
public final class LogServer implements AutoCloseable {

  private final GrpcCalls grpc;
  private final HttpEndpoint endpoint;
  private final List<Registration> registrations;

  private LogServer(
      KernelServices node,
      LogServiceSettings settings,
      LogConnection connection,
      AccessList access) {
    Metrics metrics = node.metrics();
    ClientPort port = ClientPort.of(node, "log");
    var budget = new PageBudget(port);
    var routes = new JsonRoutes(connection, budget);
    Stream<String> ownHosts =
        Stream.concat(
            Stream.of(settings.host()),
            node.findService(Cusinart.class).stream()
                .map(each -> HostPort.of(each.self().address()).host()));
    var hosts = new HostCheck(Stream.concat(ownHosts, port.settings().allowedHosts().stream()));
    Consumer<LogFailure> onFailure = failureCounter(metrics);
    this.grpc = new GrpcCalls(connection, access, budget, onFailure);
    this.endpoint =
        HttpEndpoint.start(
            port,
            node.findService(TlsIdentity.class),
            new HttpEndpoint.Binding(
                LogServiceSettings.SECTION,
                settings.host(),
                settings.port(),
                HttpEndpoint.Clients.CERTIFICATE),
            vertx ->
                dispatcher(
                    new HttpCalls(vertx, connection, access, budget, hosts, onFailure),
                    grpc.handler(vertx)));
    connection.advertise(endpoint.address());
    this.registrations =
        List.of(
            node.admin().register(LogConnection.NAME, new LogAdmin(routes)),
            metrics.gauge("cusinart_commit_log_grpc_calls", "Open gRPC calls.", grpc::openCalls),
            metrics.gauge(
                "cusinart_commit_log_readers", "Open reads and streams.", budget::readers),
            new LogGauges(connection.client(), metrics).start());
  }

  /**
   * Binds the port. Blocks.
   *
   * @throws RuntimeFailure.Invalid if that fails, or other machines could reach it without TLS
   */
  public static LogServer start(
      KernelServices node,
      LogServiceSettings settings,
      LogConnection connection,
      AccessList access) {
    return new LogServer(node, settings, connection, access);
  }

  private static Consumer<LogFailure> failureCounter(Metrics metrics) {
    var counters = new EnumMap<Code, Metrics.Counter>(Code.class);
    for (Code each : Code.values()) {
      counters.put(
          each,
          metrics.counter(
              "cusinart_commit_log_errors_total", "Requests that failed.", "code", each.name()));
    }
    return failure -> requireNonNull(counters.get(failure.code())).increment();
  }

  private static Handler<HttpServerRequest> dispatcher(
      HttpCalls json, Handler<HttpServerRequest> calls) {
    return request -> {
      String type = String.valueOf(request.getHeader(HttpHeaders.CONTENT_TYPE));
      boolean isGrpc =
          request.version() == HttpVersion.HTTP_2
              && (type.equals("application/grpc") || type.startsWith("application/grpc+"));
      (isGrpc ? calls : json).handle(request);
    };
  }

  public InetSocketAddress address() {
    return endpoint.address();
  }

  /** Ends all streams with UNAVAILABLE and closes the port. Blocks for at most 3 s. */
  @Override
  public void close() {
    registrations.forEach(Registration::close);
    grpc.shutDown();
    endpoint.close();
  }
}
