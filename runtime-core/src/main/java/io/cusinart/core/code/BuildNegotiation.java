package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.leases.ThinClients;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One exchange of a worker with a client, which decides on the classes for the client's tasks.
 * Blocks; used by one thread.
 *
 * <p>The worker uses its own classes if they include the client's. Otherwise it loads the client's
 * build. If shipping is off, it uses its own classes and tells the client of differences. If the
 * build cannot be shipped for a lasting reason, it does the same if both builds are known and no
 * package differs, and else refuses the tasks, so that old code never runs unnoticed.
 */
record BuildNegotiation(
    BuildSelector.Parts worker,
    PeerClient<CodeMessage, CodeMessage> peers,
    BuildRelay relay,
    PeerId client,
    long stamp) {
  static final int MAX_ATTEMPTS = 5;

  private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);
  private static final String NOT_IN_BUILD =
      "it is not in the jars and class folders of the program";
  private static final String SHIPPING_OFF =
      "restart the workers with this build, or turn on " + CodeSettings.SHIPPING + " there";

  BuildChoice run(LocalBuild own) {
    return worker.settings().shipping() ? shipIfNeeded(own) : compare(own);
  }

  private BuildChoice compare(LocalBuild own) {
    BuildDigest theirs;
    try {
      theirs = askDigest();
    } catch (RuntimeFailure.Invalid unreadable) {
      tellNotShipped(String.valueOf(unreadable.getMessage()), "", "");
      return BuildChoice.OWN;
    }
    digestOf(own)
        .flatMap(theirs::findDifferentPackage)
        .ifPresent(key -> tellNotShipped(SHIPPING_OFF, key, own.describe(key)));
    return BuildChoice.OWN;
  }

  private BuildChoice shipIfNeeded(LocalBuild own) {
    if (refuseIfUnreadable(() -> hasBuild(own))) {
      return BuildChoice.OWN;
    }
    try {
      return new BuildChoice(fetch(), NOT_IN_BUILD);
    } catch (RuntimeFailure.Invalid obstacle) {
      return withoutShipping(
          String.valueOf(obstacle.getMessage()),
          refuseIfUnreadable(this::askDigest),
          digestOf(own));
    }
  }

  /** Looking for a few files first usually spares both sides reading their whole class paths. */
  private boolean hasBuild(LocalBuild own) {
    var samples = call(new CodeMessage.GetDigest(stamp, true, 0), CodeMessage.Samples.class);
    return samples.classes().stream().allMatch(worker.loader()::hasOwnFile)
        && contains(own, askDigest());
  }

  private static boolean contains(LocalBuild own, BuildDigest theirs) {
    return theirs.isContainedIn(digestOf(own).orElse(BuildDigest.EMPTY));
  }

  private BuildDigest askDigest() {
    return new BuildDigest(call(new CodeMessage.GetDigest(stamp), CodeMessage.Digest.class).sums());
  }

  private <T> T refuseIfUnreadable(Supplier<T> question) {
    try {
      return question.get();
    } catch (RuntimeFailure.Invalid unreadable) {
      throw new TaskRefusedException(recordNotShipped(String.valueOf(unreadable.getMessage())));
    }
  }

  private BuildChoice withoutShipping(
      String obstacle, BuildDigest theirs, Optional<BuildDigest> own) {
    String why = recordNotShipped(obstacle);
    if (own.isEmpty()) {
      throw new TaskRefusedException("its own classes cannot be compared, and " + why);
    }
    Optional<String> differing = theirs.findDifferentPackage(own.get());
    if (differing.isPresent()) {
      throw new TaskRefusedException(
          "it has another build of %s, and %s".formatted(differing.get(), why));
    }
    tellNotShipped(obstacle, "", "");
    return new BuildChoice(null, why);
  }

  private String recordNotShipped(String obstacle) {
    String why = "the build of %s is not shipped: %s".formatted(client, obstacle);
    worker.kernel().recordEvent("code", why);
    return why;
  }

  /** Returns the worker's digest; empty if its classes are unknown. */
  private static Optional<BuildDigest> digestOf(LocalBuild own) {
    own.checkFolders();
    try {
      return Optional.of(own.digest());
    } catch (RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  /**
   * Fetches the build of a program from the worker of a keeper, which stands for the client.
   * Returns nothing if that worker uses its own classes.
   */
  Optional<BuildChoice> fetchKept(long program) {
    if (!(call(new CodeMessage.ListKeptFiles(program, stamp), CodeMessage.class)
        instanceof CodeMessage.FileList list)) {
      return Optional.empty();
    }
    try {
      LoadedBuild build = load(list, this::read, requireSender(), new PeerId(client.id(), program));
      return Optional.of(new BuildChoice(build, NOT_IN_BUILD));
    } catch (RuntimeFailure.Invalid obstacle) {
      throw new RuntimeFailure.Invalid(recordNotShipped(String.valueOf(obstacle.getMessage())));
    }
  }

  /** Returns the identity of a client that may ship code; empty without TLS. */
  private Optional<PeerIdentity> requireSender() {
    Optional<PeerIdentity> sender = worker.identities().apply(client);
    if (worker.tls() && sender.filter(each -> each.may(Role.DEPLOY)).isEmpty()) {
      String who = sender.map(PeerIdentity::described).orElse(client.toString());
      worker.audit().refused(who, "shipping code", "it takes the role deploy");
      throw new RuntimeFailure.Invalid(
          "its certificate lacks the role deploy; issue one with `cusinart ca issue %s --role node --role deploy%s`"
              .formatted(
                  sender.map(each -> each.name().value()).orElse(client.toString()),
                  sender.filter(PeerIdentity::isOfReplicas).isPresent() ? " --replicas" : ""));
    }
    return sender;
  }

  private LoadedBuild fetch() {
    Optional<PeerIdentity> sender = requireSender();
    // Begins before the client can name this worker to the others.
    Runnable endDownload = relay.beginDownload(stamp);
    try {
      var list =
          call(
              new CodeMessage.ListFiles(stamp, worker.loader().knownHashes()),
              CodeMessage.FileList.class);
      MembershipView view = worker.kernel().membership().now();
      Optional<PeerId> other = view.member(list.relay()).filter(each -> !each.equals(view.self()));
      if (other.isEmpty()) {
        return load(list, this::read, sender, client);
      }
      endDownload.run();
      var source = new BuildRelay.RelayedSource(peers, other.get(), stamp, this::read);
      return load(list, source, sender, client);
    } finally {
      endDownload.run();
    }
  }

  private LoadedBuild load(
      CodeMessage.FileList list,
      CodeStore.Source source,
      Optional<PeerIdentity> sender,
      PeerId program) {
    List<CodeFile> files = list.files();
    long bytes = files.stream().mapToLong(CodeFile::size).sum();
    if (bytes > worker.settings().maxBuildBytes()) {
      throw new RuntimeFailure.Invalid(
          "it has %s bytes, more than %s %s; remove jars from its class path, or raise the limit on the workers"
              .formatted(bytes, CodeSettings.MAX_BUILD_BYTES, worker.settings().maxBuildBytes()));
    }
    sender.ifPresent(each ->
        AUDIT.warn(
            "accepted build {} from {}: {}",
            CodeFile.idOf(files),
            each.described(),
            files.stream().map(file -> file.name() + " " + file.hash()).toList()));
    return worker.loader().load(list, source, program, list.environment());
  }

  private byte[] read(CodeFile file, long offset) {
    return call(new CodeMessage.Read(stamp, file.hash(), offset), CodeMessage.Chunk.class).bytes();
  }

  private void tellNotShipped(String reason, String differing, String workerBuild) {
    var _ =
        call(
            new CodeMessage.NotShipped(stamp, reason, differing, workerBuild),
            CodeMessage.Done.class);
  }

  private <R> R call(CodeMessage request, Class<R> reply) {
    return ThinClients.callPatiently(
        worker.kernel(), client.incarnation(), () -> callMember(request, reply));
  }

  private <R> R callMember(CodeMessage request, Class<R> reply) {
    return reply.cast(
        callWithRetries(() -> Stages.join(peers.call(client, request)), this::isMember));
  }

  private boolean isMember() {
    return worker.kernel().membership().now().member(client.incarnation()).isPresent();
  }

  /**
   * Makes an idempotent call. A client on busy processors may lose a connection, which must not
   * fail its tasks while it remains a member.
   */
  static <R> R callWithRetries(Supplier<R> call, BooleanSupplier isMember) {
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate lost) {
        if (attempt == MAX_ATTEMPTS || !isMember.getAsBoolean()) {
          throw lost;
        }
      }
    }
  }
}
