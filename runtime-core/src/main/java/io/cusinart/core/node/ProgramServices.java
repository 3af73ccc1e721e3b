package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.Stages;
import io.cusinart.core.admin.LossNotice;
import io.cusinart.core.code.BuildLoader;
import io.cusinart.core.code.BuildSelector;
import io.cusinart.core.code.ClassPath;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.engine.Submitters;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.internal.names.NameHost;
import io.cusinart.core.internal.spawned.ActorHost;
import io.cusinart.core.joining.client.ConnectBackService;
import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.node.programs.ClientSupport;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.node.restarts.RestartGuard;
import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.operator.history.TraceService;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.protocol.context.TimedRun;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.serialization.exceptions.ListedExceptions;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ProgramClassLoader;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.shared.SharedValues;
import io.cusinart.core.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The objects that run the code of programs on a node, through all its incarnations. */
final class ProgramServices {
  private static final String ROLES = "pekko.cluster.roles";

  private final ClassLoader loader;
  private final UserObjectCodec codec;
  private final Submitters submitters;
  private final ClassPath classPath;
  private final boolean shipping;
  private final boolean childJvms;
  private final CompletableFuture<TaskScopes> scopes = new CompletableFuture<>();

  ProgramServices(
      NodeSettings settings,
      ClassLoader loader,
      PluginOptions options,
      Propagators propagators,
      boolean tls) {
    Config config = options.config().orElseGet(() -> ReferenceConf.load("cusinart"));
    this.loader = loader;
    this.codec =
        UserObjectCodec.create(settings.kernel().serialization(), loader)
            .withApplicationClasses(config);
    this.submitters = new Submitters(codec, propagators, ListedExceptions.from(config));
    if (config.getBoolean(CodeSettings.ISOLATE_ALL)) {
      submitters.isolateAll();
    }
    submitters.addProgramHeaders(TimedRun.headersOf(config));
    this.classPath = ClassPath.of(ProgramClassLoader.of(loader), settings.host());
    this.shipping = settings.worker() && CodeSettings.from(config).shipping();
    this.childJvms =
        options.plugins().stream().anyMatch(each -> each.provides().contains(ChildJvms.class));
    // With TLS, only the role deploy may ship code, but this codec reads the bytes of all members.
    if (shipping && !tls) {
      codec.allowBuildClassesWhen(() -> true);
    }
  }

  /** Adds the member roles of these services to the configuration of an actor system. */
  Config withRoles(Config config) {
    var roles = new ArrayList<>(config.getStringList(ROLES));
    if (shipping) {
      roles.add(MemberRoles.SHIPPING);
    }
    if (childJvms) {
      roles.add(MemberRoles.CHILD_JVMS);
    }
    return config.withValue(ROLES, ConfigValueFactory.fromIterable(roles));
  }

  /** Returns whether this is a worker that loads the builds of clients. */
  boolean shipping() {
    return shipping;
  }

  UserObjectCodec codec() {
    return codec;
  }

  Submitters submitters() {
    return submitters;
  }

  /** Returns the services for tasks. Blocks, because tasks may arrive before they have started. */
  TaskScopes scopes() {
    return scopes.isDone() ? scopes.resultNow() : Stages.join(scopes);
  }

  /** Starts the services of a worker or a client. Must be called once. */
  void start(
      RejoinState state,
      NodeServices services,
      SharedValues shared,
      Supplier<Incarnation> current) {
    state.services().provideBuiltIn(SharedValues.class, shared);
    var traces = new TraceService(services, () -> current.get().components().engine());
    if (!state.settings().worker()) {
      var role = new ShippingRole(state.nodes());
      codec.allowBuildClassesWhen(role::wasSeen);

      var client = new ClientSupport(services, classPath, submitters, shared, role::isOnAllWorkers);
      var _ =
          services.beforeLeaving(() -> {
            CompletableFuture<?> handed = traces.handOver();
            client.announceEnd();
            var _ = Stages.join(handed);
          });
      state.services().provideBuiltIn(ClientSupport.class, client);
      return;
    }
    Function<PeerId, Optional<PeerIdentity>> identities =
        peer -> services.identityOf(BuildSelector.PROTOCOL, peer);
    var support =
        new WorkerSupport(
            new BuildLoader.Worker(
                services,
                loader,
                codec,
                shared,
                services::serviceTypes,
                state.data().map(data -> data.path().resolve("code"))),
            classPath,
            state.identity().map(_ -> identities),
            () -> current.get().components().pools());
    support.healthChecks().forEach(state.diagnostics()::addCheck);
    state.services().provideBuiltIn(WorkerSupport.class, support);
    state.services().provideBuiltIn(TaskScopes.class, support);
    startActors(state, services, support);
    services.closeFirst(support);
    var timeline = new TimelineCommand(support.history(), () -> current.get().components().pools());
    var _ = services.admin().register(TimelineCommand.SERVICE, timeline.verbs());
    var _ =
        services.admin().register(ConnectBackService.NAME, new ConnectBackService(state.streams()));
    scopes.complete(support);
  }

  private static void startActors(RejoinState state, NodeServices services, WorkerSupport support) {
    ActorHost actors = support.actors();
    state.services().provideBuiltIn(NameHost.class, support.names());
    state.services().provideBuiltIn(ActorHost.class, actors);
    NodeMemory.of(services).trackActors(actors.census()::groups);
    var _ = RestartGuard.ofLoss(actors.census()::previewLoss).addTo(services);
    Registration handover = services.beforeRemoval(new LossNotice(actors.census()::previewLoss));
    var _ = services.beforeLeaving(handover::close);
  }

  /** Releases the resources of all programs. Idempotent. */
  void close() {
    scopes.complete(TaskScopes.NONE);
    if (scopes.resultNow() instanceof WorkerSupport worker) {
      worker.close();
    }
  }
}
