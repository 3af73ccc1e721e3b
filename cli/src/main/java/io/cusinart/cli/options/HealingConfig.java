package io.cusinart.cli.options;

import com.typesafe.config.Config;
import io.cusinart.healing.kubernetes.KubernetesSettings;
import io.cusinart.healing.plan.HealingSettings;

/** The settings of self-healing for the nodes that a command starts. Immutable. */
public record HealingConfig(HealingSettings healing, KubernetesSettings kubernetes) {

  static HealingConfig from(Config config) {
    return new HealingConfig(HealingSettings.from(config), KubernetesSettings.from(config));
  }
}
