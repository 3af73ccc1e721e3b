package io.cusinart.healing;

import com.typesafe.config.Config;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.healing.plan.HealingSettings;
import java.util.Optional;

/**
 * The service {@code healing}: a {@link SelfHealingCluster}. It starts last, because it may remove
 * nodes only when all services that keep data can hand it over. Thread-safe.
 */
public final class HealingPlugin implements NodePlugin, AutoCloseable {

  private final NodeProvisioner provisioner;
  private volatile Optional<SelfHealingCluster> healing = Optional.empty();

  /** Creates the plugin for the nodes of this provisioner. */
  public HealingPlugin(NodeProvisioner provisioner) {
    this.provisioner = provisioner;
  }

  @Override
  public Optional<String> name() {
    return Optional.of(SelfHealingCluster.SERVICE);
  }

  @Override
  public int order() {
    return Integer.MAX_VALUE;
  }

  @Override
  public void checkSettings(Config config) {
    var _ = HealingSettings.from(config);
  }

  @Override
  public void start(KernelServices node) {
    healing =
        Optional.of(
            SelfHealingCluster.start(
                node.service(Cusinart.class), provisioner, HealingSettings.from(node.config())));
  }

  /** Stops self-healing on this node. The node does that too when it is closed. */
  @Override
  public void close() {
    healing.ifPresent(SelfHealingCluster::close);
  }
}
