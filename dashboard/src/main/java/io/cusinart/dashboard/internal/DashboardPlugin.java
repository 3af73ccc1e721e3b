package io.cusinart.dashboard.internal;

import com.typesafe.config.Config;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.http.internal.ClientPort;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Serves the dashboard on a node that has {@code --service dashboard}. */
public final class DashboardPlugin implements NodePlugin {
  /** The name of the service. */
  public static final String NAME = "dashboard";

  /** Creates the plugin. Called by {@link java.util.ServiceLoader}. */
  public DashboardPlugin() {}

  @Override
  public Optional<String> name() {
    return Optional.of(NAME);
  }

  @Override
  public void checkSettings(Config config) {
    var _ = DashboardSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    String address = node.service(Cusinart.class).self().address();
    Dashboard dashboard =
        Dashboard.start(
            DashboardSettings.from(node.config()),
            HostPort.of(address).host(),
            node.findService(TlsIdentity.class),
            () -> List.of(address),
            ClientPort.of(node, NAME));
    var _ = node.beforeLeaving(dashboard::close);
    if (!dashboard.url().equals(dashboard.publicUrl())) {
      LoggerFactory.getLogger(DashboardPlugin.class)
          .warn("Accounts cannot be checked here, so the dashboard is at {}", dashboard.url());
    }
    node.publishAddress(NAME, dashboard.address());
  }
}
