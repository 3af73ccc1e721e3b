package io.cusinart.core.joining.introductions;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.joining.introductions.IntroductionReply.NotRunning;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.NegotiationFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks an address for its introduction, before a node joins a cluster, creates a store or recovers
 * one. An accepted connection alone proves nothing: the kernel accepts one for a paused process,
 * and a sidecar proxy does so for a process that has ended. Thread-safe.
 */
public final class IntroductionClient {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  private final NodeClient client;

  public IntroductionClient(NodeClient client) {
    this.client = client;
  }

  /** Asks for an introduction. Blocks during the name lookup. The future never fails. */
  public CompletableFuture<IntroductionReply> ask(HostPort seed) {
    return ask(seed, new OperatorRequest.Introduce());
  }

  /** Sends another request that is answered with an introduction. */
  public CompletableFuture<IntroductionReply> ask(HostPort seed, OperatorRequest request) {
    try {
      return client
          .ask(NodeClient.resolve(seed), Optional.empty(), request, REPLY_TIMEOUT)
          .handle((reply, failed) -> toReply(seed, reply, failed))
          .toCompletableFuture()
          .completeOnTimeout(
              new NoReply(seed, "no reply"), REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RuntimeFailure.Invalid unknownHost) {
      return CompletableFuture.completedFuture(
          new NoReply(seed, String.valueOf(unknownHost.getMessage())));
    }
  }

  private static IntroductionReply toReply(HostPort seed, OperatorReply reply, Throwable failed) {
    if (failed == null) {
      return switch (reply) {
        case Introduction introduction -> new Introduced(seed, introduction);
        case OperatorReply.Refused(String why) -> new NoReply(seed, why);
        case OperatorReply other -> new NoReply(seed, "unexpected reply " + other);
      };
    }
    Throwable cause = NegotiationFailure.causeOf(failed);
    return cause instanceof NegotiationFailure none
            && none.kind() == NegotiationFailure.Kind.CONNECTION_REFUSED
        ? new NotRunning(seed)
        : new NoReply(seed, String.valueOf(cause.getMessage()));
  }
}
