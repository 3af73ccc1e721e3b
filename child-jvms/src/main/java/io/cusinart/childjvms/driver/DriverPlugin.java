package io.cusinart.childjvms.driver;

import com.typesafe.config.Config;
import io.cusinart.api.Stages;
import io.cusinart.core.code.HashedFiles;
import io.cusinart.core.code.ServiceReserve;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.DataSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.OwnerCertificate;
import io.cusinart.core.transport.security.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts the service {@code drivers} on a worker of the {@code cusinart} command. Thread-safe. */
public final class DriverPlugin implements NodePlugin {

  private static final Duration TICK = Duration.ofSeconds(2);

  /** The time that a stopping worker gives the results of its programs to reach the disk. */
  private static final Duration FORCE_TIMEOUT = Duration.ofSeconds(20);

  private final NodeSettings worker;
  private final DriverSettings settings;
  private final ProgramRegistry registry = new ProgramRegistry();

  // Guarded by this object.
  private @Nullable DriverClient forwarder;

  /**
   * Creates the plugin of a worker.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public DriverPlugin(NodeSettings worker, Config config) {
    this.worker = worker;
    this.settings = DriverSettings.from(config);
  }

  /** Starts early, because users may be waiting for the programs that ran before a restart. */
  @Override
  public int order() {
    return Integer.MIN_VALUE + 1;
  }

  @Override
  public void start(KernelServices node) {
    DataSettings data = worker.kernel().data();
    Path directory =
        (data.isKept() ? Path.of(data.directory(), "drivers") : TemporaryDirectory.newPath())
            .toAbsolutePath();
    Optional<Path> dataDirectory =
        Optional.ofNullable(directory.getParent()).filter(_ -> data.isKept());
    var host =
        new DriverHost(
            directory,
            settings,
            worker,
            new DriverDisk(ServiceReserve.from(node.config(), dataDirectory)),
            node.scheduler()::currentTimeMillis);
    var _ = node.provide(HashedFiles.class, host.uploads());
    var holders = new HolderService(node, host, directory.resolve("holders"));
    RestartablePrograms restartable = startRestartable(node, host, holders);
    var programs = new WorkerPrograms(host, restartable, node.scheduler()::currentTimeMillis);
    var reporter = new ProgramReporter(node, programs::list, registry);
    host.onChange(program -> {
      node.recordEvent(
          "program",
          "%s of %s: %s %s"
              .formatted(program.name(), program.owner(), program.state(), program.detail())
              .strip());
      var _ = holders.tickNow();
      var _ = reporter.report();
    });
    var commands = new DriverCommands(node, programs, registry, () -> forwarder(node));
    var _ = node.admin().register(DriverProtocol.SERVICE, commands);
    protectPrograms(node, new ProgramHandover(host, restartable));
    var _ =
        node.beforeLeaving(() -> {
          host.close();
          var _ =
              Stages.join(
                  CompletableFuture.allOf(holders.tickNow(), reporter.report())
                      .completeOnTimeout(null, TICK.toSeconds(), TimeUnit.SECONDS));
          closeForwarder();
          if (!data.isKept()) {
            TemporaryDirectory.delete(directory);
          }
        });
    // A supervisor may signal the worker and its drivers at once, and they must not count as
    // failed.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(host), "cusinart-stop-drivers"));
    tickLater(node, programs, reporter);
  }

  private void protectPrograms(KernelServices node, ProgramHandover handover) {
    var _ = node.beforeRemoval(handover);
    var _ = new ProgramRestartGuard(handover, worker.kernel().data().isKept()).addTo(node);
  }

  private static void stop(DriverHost host) {
    host.close();
    host.awaitEnds(FORCE_TIMEOUT);
  }

  private RestartablePrograms startRestartable(
      KernelServices node, DriverHost host, HolderService holders) {
    var workers = new ClusterWorkers(node.membership(), host.worker());
    return new RestartablePrograms(
        host,
        holders,
        workers,
        new ProgramCopier(workers, host.uploads(), () -> forwarder(node)),
        node.config().getDuration("cusinart.cluster.remove-after"),
        node.scheduler()::currentTimeMillis);
  }

  private void tickLater(KernelServices node, WorkerPrograms programs, ProgramReporter reporter) {
    // Deleting files blocks, which the scheduler's thread must not do.
    var _ =
        node.scheduler()
            .after(TICK, () -> Thread.startVirtualThread(() -> tick(node, programs, reporter)));
  }

  private void tick(KernelServices node, WorkerPrograms programs, ProgramReporter reporter) {
    try {
      MembershipView view = node.membership().now();
      if (view.joined()) {
        registry.onMembers(
            view.others(), node.scheduler().currentTimeMillis(), settings.retention());
        var _ = reporter.report();
      }
      programs.restartable().deleteExpired(settings.retention());
      programs.host().deleteExpired();
    } finally {
      tickLater(node, programs, reporter);
    }
  }

  /** Creates the client on first use, because it has a thread. */
  private synchronized DriverClient forwarder(KernelServices node) {
    if (forwarder == null) {
      forwarder =
          new DriverClient(
              worker.kernel().transport(),
              node.findService(TlsIdentity.class)
                  .or(() -> OwnerCertificate.inPlaceOf(AllowedAccounts.of(node))));
    }
    return forwarder;
  }

  private synchronized void closeForwarder() {
    if (forwarder != null) {
      forwarder.close();
    }
  }
}
