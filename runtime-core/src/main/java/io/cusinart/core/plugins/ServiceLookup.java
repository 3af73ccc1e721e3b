package io.cusinart.core.plugins;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.transport.NegotiationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The failed calls with which a client has looked for a service. They tell a cluster that lacks the
 * service from one whose workers do not answer. Thread-safe.
 */
public final class ServiceLookup {

  private final Map<PeerId, Throwable> failuresByWorker = new ConcurrentHashMap<>();

  /** Records that a call to a worker has failed. Its refusal outweighs a later silence. */
  public void recordFailure(PeerId worker, Throwable failure) {
    failuresByWorker.merge(
        worker, PeerClient.causeOf(failure), (old, last) -> isRefusal(old) ? old : last);
  }

  /** Forgets the workers that have left. */
  public void retainMembers(MembershipView view) {
    failuresByWorker.keySet().retainAll(view.others());
  }

  /**
   * Returns the failure of a lookup that has found nothing. Its cause is a refusal only if all
   * workers that were called have refused.
   *
   * @param service a noun with its article, such as "a commit log"
   * @param advice how to start the service
   */
  public RuntimeFailure.Unavailable toFailure(
      MembershipView view, String service, String advice, Duration retryAfter) {
    List<Throwable> failures =
        view.others().stream().map(failuresByWorker::get).filter(Objects::nonNull).toList();
    Optional<Throwable> silence = failures.stream().filter(each -> !isRefusal(each)).findFirst();
    Optional<Throwable> cause = silence.or(() -> failures.stream().findFirst());
    String reason = cause.map(Throwable::getMessage).orElse("no worker is known");
    String message =
        silence.isPresent()
            ? "no worker with %s has answered (%s); try again, and if no node has one, %s"
                .formatted(service, reason, advice)
            : "no node of the cluster has %s (%s); %s".formatted(service, reason, advice);
    var failure = new RuntimeFailure.Unavailable(message, retryAfter);
    cause.ifPresent(failure::initCause);
    return failure;
  }

  /** Tests if a failure stands for the answer of a worker that it lacks a protocol. */
  public static boolean isRefusal(Throwable failure) {
    return ExceptionCodec.chainOf(failure).stream()
        .anyMatch(
            each -> each instanceof NegotiationFailure refused && refused.isProtocolMissing());
  }
}
