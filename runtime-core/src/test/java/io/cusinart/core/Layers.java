package io.cusinart.core;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Set;

/**
 * A rule about the layers of packages below a root. A package may depend on those of lower layers
 * only, not on others of its own layer. A package without a layer violates the rule.
 */
final class Layers extends ArchCondition<JavaClass> {

  static final List<Set<String>> ORDER =
      List.of(
          Set.of(""),
          Set.of("node"),
          Set.of("console", "joining", "joining.client"),
          Set.of("joining.introductions"),
          Set.of("operator", "node.programs"),
          Set.of("operator.history", "node.memory", "node.restarts"),
          Set.of("actors", "operator.debug"),
          Set.of("engine", "submission.routing", "code"),
          Set.of("shared.lineage", "submission.fallback", "code.environment"),
          Set.of("internal.blocks", "internal.names"),
          Set.of("shared", "submission.jobs", "plugins", "internal.results", "internal.spawned"),
          Set.of("submission", "execution"),
          Set.of("execution.isolation"),
          Set.of("protocol", "submission.task", "submission.scheduling"),
          Set.of("submission.faults", "transport.resumption"),
          Set.of("balancing", "leases", "submission.placement"),
          Set.of("events", "peers", "operator.probes"),
          Set.of("health", "events.buffer"),
          Set.of("facts", "membership.heartbeats", "admin"),
          Set.of("membership", "protocol.context", "serialization.exceptions", "transport.ssh"),
          Set.of(
              "serialization", "storage", "transport", "transport.artery", "membership.monitoring"),
          Set.of("membership.seeds", "analysis"),
          Set.of("transport.security", "storage.datadir", "configuration", "internal.handles"),
          Set.of("settings", "support", "support.mailbox"),
          Set.of(
              "services", "serialization.json", "storage.files", "support.exit", "settings.values"),
          Set.of("records", "program", "support.heap", "serialization.schemas"),
          Set.of("records.plain", "support.retries", "serialization.objects"),
          Set.of("records.libraries", "support.text"));

  private final String root;

  private Layers(String root) {
    super("depend on packages below their own only");
    this.root = root;
  }

  static Layers dependDownwardsOnly(String root) {
    return new Layers(root);
  }

  @Override
  public void check(JavaClass item, ConditionEvents events) {
    if (rank(item) < 0) {
      events.add(
          SimpleConditionEvent.violated(item, item.getName() + " is not assigned to a layer"));
    }
    for (Dependency each : item.getDirectDependenciesFromSelf()) {
      JavaClass target = each.getTargetClass().getBaseComponentType();
      boolean inside = target.getName().startsWith(root + ".");
      if (inside && !packageOf(item).equals(packageOf(target)) && rank(target) <= rank(item)) {
        events.add(SimpleConditionEvent.violated(item, "upwards: " + each.getDescription()));
      }
    }
  }

  private String packageOf(JavaClass type) {
    String name = type.getPackageName();
    return name.equals(root) ? "" : name.substring(root.length() + 1);
  }

  private int rank(JavaClass type) {
    String name = packageOf(type);
    for (int i = 0; i < ORDER.size(); i++) {
      if (ORDER.get(i).contains(name)) {
        return i;
      }
    }
    return -1;
  }
}
