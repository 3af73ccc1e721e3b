package io.cusinart.core.node.programs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.analysis.StaticCheck;
import io.cusinart.core.code.BuildServer;
import io.cusinart.core.code.ClassPath;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.code.UnshippedClasses;
import io.cusinart.core.engine.Submitters;
import io.cusinart.core.operator.debug.OutputPrinter;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.SharedValues;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The services of a client for the workers that run its tasks. Thread-safe. */
public final class ClientSupport {
  /** The key that marks the client of a child JVM, whose tasks have the build of their program. */
  public static final String CHILD_JVM = "cusinart-command.child-jvm";

  private static final Duration END_TIMEOUT = Duration.ofMillis(300);

  private final Submitters submitters;
  private final UserObjectCodec codec;
  private final SharedValues shared;
  private final BooleanSupplier allWorkersShip;
  private final String host;
  private final boolean hasWholeBuild;
  private final boolean isChildJvm;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final CodeSettings settings;
  private final BuildServer server;
  private final ReceivedWarnings warnings = new ReceivedWarnings();
  private final PeerClient<ProgramMessage, ProgramMessage> workers;

  /** Starts the services, and marks the client's tasks with its build. */
  public ClientSupport(
      KernelServices kernel,
      ClassPath classPath,
      Submitters submitters,
      SharedValues shared,
      BooleanSupplier allWorkersShip) {
    this.submitters = submitters;
    this.codec = submitters.codecsOf(null).values();
    this.shared = shared;
    this.allWorkersShip = allWorkersShip;
    this.host = classPath.host();
    this.hasWholeBuild = classPath.problem().isEmpty();

    this.isChildJvm = kernel.config().hasPath(CHILD_JVM);
    this.settings = CodeSettings.from(kernel.config());
    this.server = new BuildServer(kernel, settings, classPath);
    this.workers = kernel.peers().register(ProgramMessage.PROTOCOL, this::onRequest);
    OutputPrinter.start(kernel);
    submitters.setProgram(restrictTo(classPath, codec), originOf(classPath), newStaticCheck());
  }

  private CompletionStage<ProgramMessage> onRequest(PeerId from, ProgramMessage request) {
    if (request instanceof ProgramMessage.Warning warning) {
      warnings.log(from, warning);
      return CompletableFuture.completedStage(request);
    }
    if (!(request instanceof ProgramMessage.GetEnvironment)) {
      throw new RuntimeFailure.Invalid("a client does not answer this request");
    }
    ProgramEnvironment environment = settings.readEnvironment();
    return CompletableFuture.completedStage(
        new ProgramMessage.Environment(environment.variables(), environment.properties()));
  }

  /**
   * Tells the workers that the program has ended, and waits briefly for their replies. A worker
   * that misses this learns it from the membership.
   */
  public void announceEnd() {
    ended.complete(true);
    CompletableFuture<?>[] replies =
        workers.broadcast(new ProgramMessage.Ended()).values().stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new);
    var _ =
        Stages.join(
            CompletableFuture.allOf(replies)
                .handle((_, _) -> true)
                .completeOnTimeout(false, END_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Returns the codec for tasks. State and other data may have any class of the program. */
  private UserObjectCodec restrictTo(ClassPath classPath, UserObjectCodec ofProgram) {
    if (!UnshippedClasses.mayExistBeside(classPath)) {
      return ofProgram;
    }
    var unshipped =
        new UnshippedClasses(server, classPath, allWorkersShip, submitters::extendBuild, ended);
    UserObjectCodec restricted = ofProgram.withRestriction(unshipped::findRefusal);
    restricted.useStore(shared.storeOf(ofProgram));
    return restricted;
  }

  private @Nullable StaticCheck newStaticCheck() {
    return isChildJvm
        ? null
        : new StaticCheck(server::isShipped, server.environment().properties());
  }

  private Origin originOf(ClassPath classPath) {
    return new Origin(0, classPath.stamp(), settings.taskOutput(), null);
  }

  /** Asks the workers to compare their builds with this client's now. Does not block. */
  public void announceBuild() {
    // The first task of a source file usually brings another build.
    if (!isChildJvm && (hasWholeBuild || !allWorkersShip.getAsBoolean())) {
      server.announce();
    }
  }

  /**
   * Makes the classes of another loader this client's build. For tests and benchmarks, which would
   * otherwise have to start a client for each build.
   */
  public void replaceBuild(ClassLoader loader) {
    var classPath = ClassPath.of(loader, host);
    UserObjectCodec next = codec.forLoader(loader);
    next.useStore(shared.storeOf(next));
    server.replace(classPath);
    submitters.setProgram(restrictTo(classPath, next), originOf(classPath), newStaticCheck());
  }
}
