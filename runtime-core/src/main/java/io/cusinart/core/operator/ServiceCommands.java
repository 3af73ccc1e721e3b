package io.cusinart.core.operator;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.CallerCommand;
import io.cusinart.core.admin.CallerHandler;
import io.cusinart.core.operator.OperatorReply.ServiceReply;
import io.cusinart.core.operator.OperatorReply.ServiceReply.Result;
import io.cusinart.core.operator.OperatorRequest.ServiceCommand;
import io.cusinart.core.operator.debug.HotspotCommands;
import io.cusinart.core.operator.debug.ReplayCommands;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Registration;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands of the services on this node. Thread-safe.
 *
 * <p>Every command gets a reply: that of the service, or after the caller's timeout that there is
 * none. At most {@link #MAX_PENDING} commands wait for their replies, so that they cannot keep out
 * requests for the node's status.
 */
final class ServiceCommands implements Admin {

  static final int MAX_PENDING = OperatorService.MAX_OPEN_TOTAL / 2;

  /** The built-in service that returns the names of the others as a JSON array. */
  static final String DIRECTORY = "services";

  private static final Set<String> DEBUG_SERVICES =
      Set.of(ReplayCommands.SERVICE, HotspotCommands.SERVICE);

  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ServiceCommands.class);

  private final Map<String, Service> services = new ConcurrentSkipListMap<>();
  private final AtomicInteger pending = new AtomicInteger();

  ServiceCommands() {
    services.put(DIRECTORY, new Service(new Directory()));
  }

  /** Returns the names of all services to tools. */
  private final class Directory implements Handler {

    @Override
    public boolean changes(String verb) {
      return false;
    }

    @Override
    public CompletionStage<String> handle(Command command) {
      return CompletableFuture.completedStage(
          names().map("\"%s\""::formatted).collect(Collectors.joining(",", "[", "]")));
    }
  }

  private Stream<String> names() {
    return services.keySet().stream().filter(name -> !name.equals(DIRECTORY));
  }

  /** A registered service. Has the identity of its registration. */
  private static final class Service {
    private final Handler handler;

    Service(Handler handler) {
      this.handler = handler;
    }
  }

  @Override
  public Registration register(String service, Handler handler) {
    if (!service.matches("[a-z][a-z0-9-]{0,31}")) {
      throw new IllegalArgumentException(
          "the name of a service must be 1 to 32 of a-z 0-9 - and begin with a letter but is [%s]"
              .formatted(service));
    }
    var added = new Service(handler);
    if (services.putIfAbsent(service, added) != null) {
      throw new IllegalStateException(
          "another handler for commands of service [%s] is registered; close it first"
              .formatted(service));
    }
    return () -> services.remove(service, added);
  }

  /**
   * Returns the role that a command takes; empty if there is no such service, which everybody may
   * know.
   */
  Optional<Role> requiredRole(ServiceCommand command) {
    Role reader = DEBUG_SERVICES.contains(command.service()) ? Role.DEBUG : Role.OBSERVE;
    return Optional.ofNullable(services.get(command.service()))
        .map(service ->
            switch (service.handler) {
              case CallerHandler own -> own.requiredRole(command.verb());
              case Handler plain -> plain.changes(command.verb()) ? Role.OPERATE : reader;
            });
  }

  /** Passes a command to its service and returns the reply. */
  CompletionStage<OperatorReply> handle(
      ServiceCommand command, ByteBuffer data, Optional<PeerIdentity> caller) {
    Service service = services.get(command.service());
    if (service == null) {
      return failed(unknownService(command.service()));
    }
    if (pending.incrementAndGet() > MAX_PENDING) {
      pending.decrementAndGet();
      return failed(
          String.format(
              Locale.ROOT,
              "%d commands of services wait for their replies, the limit; try again later",
              MAX_PENDING));
    }
    boolean changes = service.handler.changes(command.verb());
    long timeout = Math.clamp(command.timeoutMillis(), 0, MAX_TIMEOUT.toMillis());
    return call(service.handler, new CallerCommand(command.verb(), command.json(), data, caller))
        .orTimeout(timeout, TimeUnit.MILLISECONDS)
        .handle((json, failure) -> {
          pending.decrementAndGet();
          return failure == null
              ? reply(command, json, changes)
              : ServiceReply.failed(
                  describe(command, NegotiationFailure.causeOf(failure), changes));
        });
  }

  private static CompletableFuture<String> call(Handler handler, CallerCommand command) {
    var json = new CompletableFuture<String>();
    try {
      CompletionStage<String> replied =
          handler instanceof CallerHandler own
              ? own.handleFromCaller(command)
              : handler.handle(new Command(command.verb(), command.json()));
      var _ = replied.whenComplete((reply, failure) -> complete(json, reply, failure));
    } catch (RuntimeException | Error failure) { // nothing above this method would report it
      json.completeExceptionally(failure);
    }
    return json;
  }

  private static void complete(
      CompletableFuture<String> json, String reply, @Nullable Throwable failure) {
    if (failure == null) {
      json.complete(reply);
    } else {
      json.completeExceptionally(failure);
    }
  }

  private static CompletionStage<OperatorReply> failed(String why) {
    return CompletableFuture.completedStage(
        ServiceReply.failed(new RuntimeFailure.Unavailable(why, RETRY_DELAY)));
  }

  private static String unknownService(String name) {
    return "this node has no service [%s]; one that has just started may get it in a few seconds, and an optional service needs `--service NAME` when the node starts"
        .formatted(JsonLimit.clip(name));
  }

  private static ServiceReply reply(ServiceCommand command, String json, boolean changes) {
    int bytes = ByteBufUtil.utf8Bytes(json);
    if (bytes <= OperatorCodec.MAX_REPLY_JSON_BYTES) {
      return new ServiceReply(Result.DONE, json);
    }
    String problem =
        String.format(
            Locale.ROOT,
            "the reply to %s has %d bytes, over the limit of %d",
            command.description(),
            bytes,
            OperatorCodec.MAX_REPLY_JSON_BYTES);
    return changes
        ? new ServiceReply(Result.INDETERMINATE, problem + "; the command was carried out")
        : new ServiceReply(Result.INVALID, problem + "; ask for less");
  }

  private static RuntimeFailure describe(
      ServiceCommand command, Throwable failure, boolean changes) {
    if (failure instanceof RuntimeFailure known) {
      return known;
    }
    String problem =
        failure instanceof TimeoutException
            ? "%s has not ended within %d ms"
                .formatted(command.description(), command.timeoutMillis())
            : "%s failed (%s); see the node's log".formatted(command.description(), failure);
    if (!(failure instanceof TimeoutException)) {
      LOG.error("{} failed", command.description(), failure);
    }
    return changes
        ? new RuntimeFailure.Indeterminate(
            problem + "; it may have been carried out, check before you repeat it")
        : new RuntimeFailure.Unavailable(problem, RETRY_DELAY);
  }
}
