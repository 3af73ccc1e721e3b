package io.cusinart.cli;

import com.typesafe.config.Config;
import io.cusinart.cli.up.SupervisorClient;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.kubernetes.KubernetesProvisioner;
import io.cusinart.healing.kubernetes.KubernetesSettings;
import io.cusinart.healing.plan.HealingSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The settings of self-healing for the nodes that a command starts. Immutable. */
record HealingConfig(HealingSettings healing, KubernetesSettings kubernetes) {

  static HealingConfig from(Config config) {
    return new HealingConfig(HealingSettings.from(config), KubernetesSettings.from(config));
  }

  /**
   * Returns the provisioner of a node, which lasts as long as its process; empty if it has none.
   *
   * @param supervisor the directory of the {@code up} that has started the node, or null
   */
  Optional<NodeProvisioner> openProvisioner(@Nullable Path supervisor) {
    if (supervisor != null) {
      return Optional.of(new SupervisorClient(supervisor));
    }
    return kubernetes.statefulSet().isEmpty()
        ? Optional.empty()
        : Optional.of(new KubernetesProvisioner(kubernetes));
  }
}
