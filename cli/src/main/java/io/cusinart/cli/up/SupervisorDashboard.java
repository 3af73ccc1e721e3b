package io.cusinart.cli.up;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TlsSettings;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.dashboard.internal.Dashboard;
import io.cusinart.dashboard.internal.DashboardSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The dashboard of {@code up}. It runs in the supervisor's process, so it outlives every node. Not
 * thread-safe.
 */
final class SupervisorDashboard implements AutoCloseable {
  private final LocalClusterSupervisor supervisor;
  private final NodeSettings ofNodes;
  private @Nullable Dashboard dashboard;

  SupervisorDashboard(LocalClusterSupervisor supervisor, NodeSettings ofNodes) {
    this.supervisor = supervisor;
    this.ofNodes = ofNodes;
  }

  /** Starts the dashboard. A failure is only reported, because the cluster works without it. */
  void start(DashboardSettings settings) {
    try {
      dashboard = bind(settings);
      supervisor.announceDashboard(dashboard.url(), dashboard.publicUrl());
    } catch (RuntimeFailure failed) {
      supervisor.printLine("there is no dashboard: " + failed.getMessage());
    }
  }

  private Dashboard bind(DashboardSettings settings) {
    Optional<TlsIdentity> identity = identityOfFirstNode();
    AllowedAccounts accounts = AllowedAccounts.of(ofNodes);
    try {
      return Dashboard.start(settings, ofNodes.host(), identity, accounts, this::addresses);
    } catch (RuntimeFailure.Invalid _) {
      // Another `up` may have the port. Any other cause makes this attempt fail too.
      return Dashboard.start(
          settings.withFreePort(), ofNodes.host(), identity, accounts, this::addresses);
    }
  }

  private Optional<TlsIdentity> identityOfFirstNode() {
    TlsSettings tls = ofNodes.kernel().tls();
    if (!tls.enabled()) {
      return Optional.empty();
    }
    Path own = Path.of(tls.directory(), supervisor.nodes().getFirst().name());
    return Optional.of(
        TlsIdentity.load(
            Files.isDirectory(own) ? own : Path.of(tls.directory()), InstantSource.system()));
  }

  private List<String> addresses() {
    return supervisor.nodes().stream()
        .filter(each -> each.state() == NodeStatus.State.UP)
        .map(NodeStatus::nodeEndpoint)
        .toList();
  }

  @Override
  public void close() {
    if (dashboard != null) {
      dashboard.close();
    }
  }
}
