package io.cusinart.childjvms.isolation;

import com.typesafe.config.Config;
import io.cusinart.childjvms.crashes.CrashWatch;
import io.cusinart.core.admin.WorkerListCommand;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.operator.debug.ChildRecorders;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Gives a worker of the {@code cusinart} command its {@link ChildJvms}. Thread-safe. */
public final class ChildJvmPlugin implements NodePlugin {
  private static final RecordCodec<ChildReport> CODEC = RecordCodec.of(ChildReport.class);

  private final NodeSettings worker;
  private final ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final IsolationSettings settings;

  /**
   * Creates the plugin of a worker, whose classes the context class loader has.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  public ChildJvmPlugin(NodeSettings worker, Config config) {
    this.worker = worker;
    this.settings = IsolationSettings.from(config);
  }

  @Override
  public int order() {
    return Integer.MIN_VALUE + 1;
  }

  @Override
  public Set<Class<?>> provides() {
    return Set.of(ChildJvms.class);
  }

  @Override
  public void start(KernelServices node) {
    CrashWatch.start(node.service(WorkerSupport.class)::attempts);
    var commands = new ChildCommandLine(worker, node, loader);
    var client = new CompletableFuture<PeerClient<ChildReport, ChildReport>>();
    var roomRequest = new ChildReport(worker.name().value(), List.of());
    var neighbours =
        new Neighbours(
            node.membership(),
            commands::host,
            peer -> {
              var _ = client.thenCompose(peers -> peers.call(peer, roomRequest));
            });
    var pool =
        new ChildPool(
            node,
            worker.kernel().execution(),
            commands,
            neighbours,
            settings.maxChildren(),
            settings.heapBytes());
    var _ = node.provide(ChildJvms.class, pool);
    var _ = node.provide(ChildRecorders.class, pool.recorders());
    Supplier<ChildReport> own = () -> new ChildReport(worker.name().value(), pool.describe());
    PeerClient<ChildReport, ChildReport> peers =
        node.peers()
            .register(
                new PeerProtocol<>(ChildReport.SERVICE, CODEC, CODEC, PeerProtocol.Limits.DEFAULT),
                PeerHandler.blocking((_, request) -> {
                  if (request.node().isEmpty()) {
                    return own.get();
                  }
                  pool.makeRoom();
                  return new ChildReport(worker.name().value(), List.of());
                }));
    client.complete(peers);
    var _ =
        node.admin()
            .register(
                ChildReport.SERVICE,
                new WorkerListCommand<>(
                    node.membership(),
                    own,
                    peer ->
                        peers
                            .call(peer, new ChildReport("", List.of()))
                            .handle((report, _) -> Optional.ofNullable(report)),
                    ChildReport::node));
  }
}
