package io.cusinart.childjvms.driver;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.childjvms.ServiceDirectory;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.PoolSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.TlsIdentity;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** Sends commands to the service {@code drivers} of any worker. Thread-safe; methods block. */
public final class DriverClient implements AutoCloseable {

  /** Long enough to hash or copy the files of a program. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Duration REPLY_MARGIN = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** Each user who follows a program through another worker occupies a connection. */
  private static final int MAX_CONNECTIONS = 64;

  private final StreamManager streams;
  private final NodeClient client;

  /** Creates a client with a certificate, if the cluster uses TLS. Sends nothing yet. */
  public DriverClient(TransportSettings settings, Optional<TlsIdentity> identity) {
    PoolSettings pool = settings.pool();
    var wide =
        new PoolSettings(
            MAX_CONNECTIONS,
            pool.connectTimeout(),
            pool.connectAttempts(),
            pool.negotiateTimeout(),
            pool.idleClose(),
            pool.keepAlive(),
            pool.silence());
    this.streams =
        StreamManager.clientOnly(
            new TransportSettings(true, 0, 0, 0, 1, 1, wide, settings.channel()), identity);
    this.client = new NodeClient(streams);
  }

  /**
   * Sends a command and returns the reply as JSON.
   *
   * @param data the bytes of an upload; otherwise empty
   * @throws RuntimeFailure.Unavailable if there is no reply; every verb may be repeated
   * @throws RuntimeFailure.Invalid if the worker refuses the command
   */
  public String send(String address, String verb, Object parameters, ByteBuffer data) {
    var command =
        new OperatorRequest.ServiceCommand(
            DriverProtocol.SERVICE, verb, CommandJson.write(parameters), TIMEOUT.toMillis());
    OperatorReply reply =
        ask(
            address,
            data.hasRemaining() ? new OperatorRequest.BinaryCommand(command, data) : command);
    return switch (reply) {
      case OperatorReply.Refused(String why) -> throw new RuntimeFailure.Invalid(why);
      case OperatorReply.ServiceReply(var result, _)
          when result == OperatorReply.ServiceReply.Result.UNAVAILABLE && lacksService(address) ->
          throw unavailable(
              "the node at %s cannot run programs, because it is not a worker, is embedded in an application or is still starting; name another worker with --at"
                  .formatted(address));
      case OperatorReply.ServiceReply(var result, String text)
          when result == OperatorReply.ServiceReply.Result.INDETERMINATE ->
          throw unavailable(text);
      case OperatorReply.ServiceReply done -> done.json();
      default ->
          throw unavailable("the node at %s has sent an unexpected reply".formatted(address));
    };
  }

  private boolean lacksService(String address) {
    return ask(address, ServiceDirectory.request(TIMEOUT))
            instanceof OperatorReply.ServiceReply list
        && !ServiceDirectory.lists(list.json(), DriverProtocol.SERVICE);
  }

  private OperatorReply ask(String address, OperatorRequest request) {
    HostPort worker = HostPort.of(address);
    // A name that cannot be resolved is a lost connection, like any other failure of the network.
    var resolved = new InetSocketAddress(worker.host(), worker.port());
    return Stages.join(
        client
            .ask(resolved, Optional.empty(), request, TIMEOUT.plus(REPLY_MARGIN))
            .exceptionally(failed -> {
              Throwable cause = NodeClient.causeOf(failed);
              throw cause instanceof RuntimeFailure.Invalid tooLarge
                  ? tooLarge
                  : unavailable(
                      "the worker at %s does not reply: %s".formatted(address, cause.getMessage()));
            }));
  }

  static RuntimeFailure unavailable(String message) {
    return new RuntimeFailure.Unavailable(message, RETRY_DELAY);
  }

  @Override
  public void close() {
    streams.close();
  }
}
