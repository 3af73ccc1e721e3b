package io.cusinart.childjvms.driver;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.childjvms.driver.DriverProtocol.Offer;
import io.cusinart.childjvms.driver.DriverProtocol.Output;
import io.cusinart.childjvms.driver.DriverProtocol.Page;
import io.cusinart.childjvms.driver.DriverProtocol.Request;
import io.cusinart.core.admin.CallerCommand;
import io.cusinart.core.admin.CallerHandler;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the commands of the service {@code drivers}, or forwards them to the worker that their
 * program's name contains, or to a holder of a program with restarts. Thread-safe.
 */
final class DriverCommands implements CallerHandler {

  private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);

  /** The verbs that the worker in the program's name handles, even if the program has moved. */
  private static final List<String> SUBMISSION =
      List.of(
          DriverProtocol.RESERVE,
          DriverProtocol.START,
          DriverProtocol.SUPERVISE,
          DriverProtocol.UPLOAD);

  private static final int MAX_USER_LENGTH = 64;

  private final KernelServices kernel;
  private final WorkerPrograms programs;
  private final DriverHost host;
  private final ClusterWorkers workers;
  private final Reservations reservations;
  private final ProgramRegistry registry;
  private final Supplier<DriverClient> forwarder;

  DriverCommands(
      KernelServices kernel,
      WorkerPrograms programs,
      ProgramRegistry registry,
      Supplier<DriverClient> forwarder) {
    this.kernel = kernel;
    this.programs = programs;
    this.host = programs.host();
    this.workers = new ClusterWorkers(kernel.membership(), host.worker());
    this.reservations = new Reservations(() -> host.running().size(), programs.clock());
    this.registry = registry;
    this.forwarder = forwarder;
  }

  @Override
  public boolean changes(String verb) {
    return List.of(
            DriverProtocol.RESERVE,
            DriverProtocol.HOLD,
            DriverProtocol.START,
            DriverProtocol.SUPERVISE,
            DriverProtocol.UPLOAD,
            DriverProtocol.CANCEL,
            DriverProtocol.DELETE)
        .contains(verb);
  }

  @Override
  public Role requiredRole(String verb) {
    return verb.equals(DriverProtocol.LIST) ? Role.OBSERVE : Role.DEPLOY;
  }

  @Override
  public CompletionStage<String> handleFromCaller(CallerCommand command) {
    return CompletableFuture.completedStage(
        switch (command.verb()) {
          case DriverProtocol.LIST -> CommandJson.write(list());
          case DriverProtocol.HELLO -> CommandJson.write(offer());
          default -> route(command, CommandJson.read(command.json(), Request.class));
        });
  }

  /** Returns the running programs, then the others; each from the newest to the oldest. */
  private List<ProgramStatus> list() {
    long nowMillis = kernel.scheduler().currentTimeMillis();
    return index().list().stream()
        .map(each -> each.at(nowMillis))
        .sorted(
            Comparator.comparing((ProgramStatus each) -> !each.hasEnded())
                .thenComparingLong(ProgramStatus::startedMillis)
                .reversed())
        .toList();
  }

  private Offer offer() {
    return new Offer(
        host.worker().value(),
        workers.all().map(NodeInfo::address).toList(),
        findPrerequisite().or(host::findRefusal).orElse(""),
        index().countRunning(workers.up().map(NodeInfo::id)));
  }

  private ProgramIndex index() {
    return ProgramIndex.of(kernel.membership().now(), programs.list(), registry.list());
  }

  /** Returns the part of this worker's setup that keeps it from running any program. */
  private Optional<String> findPrerequisite() {
    return kernel.config().getBoolean(CodeSettings.SHIPPING)
        ? findMissingRole()
        : Optional.of(
            "worker %s runs no programs, because %s is off; turn it on, and restart the worker"
                .formatted(host.worker(), CodeSettings.SHIPPING));
  }

  private Optional<String> findMissingRole() {
    return kernel
        .findService(TlsIdentity.class)
        .filter(identity -> !identity.self().may(Role.DEPLOY))
        .map(_ ->
            "the certificate of worker %1$s lacks the role deploy, which it needs for programs; issue one with `cusinart ca issue %1$s --force --role node --role deploy`"
                .formatted(host.worker()));
  }

  private String route(CallerCommand command, Request request) {
    String user = userOf(command, request);
    ProgramName name = request.name();
    ProgramIndex index = index();
    Optional<NodeId> holder =
        index.findHolder(name).filter(_ -> !SUBMISSION.contains(command.verb()));
    NodeId target = holder.orElse(name.worker());
    if (target.equals(host.worker())
        || command.verb().equals(DriverProtocol.HOLD)
        || (request.forwarded() && programs.restartable().find(name).isPresent())) {
      return CommandJson.write(execute(command, request, user));
    }
    MembershipView view = index.view();
    if (request.forwarded() || !view.joined()) {
      throw DriverClient.unavailable(
          "worker %s cannot reach worker %s".formatted(host.worker(), target));
    }
    Optional<ProgramRegistry.Reported> orphan =
        index
            .find(name)
            .filter(each -> holder.isEmpty() && !view.others().contains(each.reporter()));
    return orphan.isPresent()
        ? CommandJson.write(replyForAbsentWorker(command.verb(), request, orphan.get()))
        : forward(command, request.forwardedFor(user), target);
  }

  /** Believes the name in a request only without TLS, or from a node that has forwarded it. */
  private static String userOf(CallerCommand command, Request request) {
    String user =
        command
            .caller()
            .filter(caller -> !(request.forwarded() && caller.may(Role.NODE)))
            .filter(caller -> !caller.isOfOwner())
            .map(caller -> caller.name().value())
            .orElse(request.user());
    return ControlCharacters.mask(user.substring(0, Math.min(user.length(), MAX_USER_LENGTH)));
  }

  private String forward(CallerCommand command, Request request, NodeId target) {
    Optional<String> missingRole = findMissingRole();
    if (missingRole.isPresent()) {
      throw DriverClient.unavailable(missingRole.get());
    }
    String address =
        workers
            .addressOf(target)
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "the cluster has no worker %s, and knows no program %s; `cusinart jobs` lists the names"
                        .formatted(target, request.name())));
    return forwarder.get().send(address, command.verb(), request, command.data());
  }

  static Object replyForAbsentWorker(
      String verb, Request request, ProgramRegistry.Reported program) {
    String absence = "worker %s is not in the cluster".formatted(program.status().worker());
    // Commands take any reply to a cancellation for the program's end.
    if (!program.gone() || (verb.equals(DriverProtocol.CANCEL) && program.status().mayStillRun())) {
      throw DriverClient.unavailable(absence);
    }
    return switch (verb) {
      case DriverProtocol.START, DriverProtocol.SUPERVISE -> new DriverProtocol.Started(Map.of());
      case DriverProtocol.CANCEL -> program.status();
      case DriverProtocol.OUTPUT ->
          new Output(
              new Page(List.of(), request.offset(), WorkerPrograms.WORKER_LEFT, true),
              program.status());
      default -> throw new RuntimeFailure.Invalid(absence);
    };
  }

  private Object execute(CallerCommand command, Request request, String user) {
    return switch (command.verb()) {
      case DriverProtocol.START -> start(request.name(), required(request.launch()), user, 0);
      case DriverProtocol.SUPERVISE ->
          start(request.name(), required(request.launch()), user, restartsOf(request));
      case DriverProtocol.RESERVE -> {
        requirePrerequisites();
        host.requireRoom(required(request.launch()));
        yield new DriverProtocol.Load(reservations.reserve(request.name(), request.offset()));
      }
      case DriverProtocol.HOLD -> {
        requirePrerequisites();
        yield host.hold(request.name(), required(request.launch()));
      }
      case DriverProtocol.UPLOAD -> {
        requirePrerequisites();
        reservations.extend(request.name());
        yield host.upload(required(request.file()), request.offset(), command.data());
      }
      case DriverProtocol.OUTPUT -> programs.read(request.name(), request.offset());
      case DriverProtocol.FILES ->
          ProgramResults.of(programs.find(request.name())).list(request.offset());
      case DriverProtocol.READ ->
          ProgramResults.of(programs.find(request.name())).read(request.path(), request.offset());
      case DriverProtocol.CANCEL -> cancel(request.name(), user);
      case DriverProtocol.DELETE -> {
        programs.delete(request.name());
        AUDIT.warn("deleted program {} for {}", request.name(), user);
        yield true;
      }
      default ->
          throw new RuntimeFailure.Invalid(
              "the verb must be list, hello, reserve, hold, start, supervise, upload, output, files, read, cancel or delete");
    };
  }

  private static <T> T required(@Nullable T parameter) {
    if (parameter == null) {
      throw new RuntimeFailure.Invalid(
          "reserve, hold, start and supervise need the parameter launch, and upload needs file");
    }
    return parameter;
  }

  private static int restartsOf(Request request) {
    if (request.restarts() == 0) {
      throw new RuntimeFailure.Invalid("supervise needs the parameter restarts");
    }
    return request.restarts();
  }

  private void requirePrerequisites() {
    Optional<String> missing = findPrerequisite();
    if (missing.isPresent()) {
      throw new RuntimeFailure.Invalid(missing.get());
    }
  }

  private DriverProtocol.Started start(
      ProgramName name, ProgramLaunch launch, String user, int restarts) {
    requirePrerequisites();
    reservations.extend(name);
    DriverProtocol.Started started;
    try {
      started =
          restarts > 0
              ? programs.restartable().start(name, user, launch, restarts)
              : host.start(name, user, launch, workers.seeds());
    } catch (RuntimeFailure.Invalid refused) {
      reservations.release(name);
      throw refused;
    }
    if (started.missing().isEmpty() && !started.copying()) {
      reservations.release(name);
      AUDIT.warn(
          "accepted program {} from {}: {}",
          name,
          user,
          launch.classPath().stream().map(jar -> jar.name() + " " + jar.hash()).toList());
    }
    return started;
  }

  private ProgramStatus cancel(ProgramName name, String user) {
    ProgramStatus before = programs.cancel(name, user);
    if (!before.hasEnded()) {
      AUDIT.warn("cancelled program {} of {} for {}", before.name(), before.owner(), user);
    }
    return before;
  }
}
