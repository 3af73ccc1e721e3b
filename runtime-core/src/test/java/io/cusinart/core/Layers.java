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
          Set.of("console", "joining", "internal.client"),
          Set.of("internal.introductions"),
          Set.of("operator", "internal.programs"),
          Set.of("internal.history", "internal.memory", "internal.restarts"),
          Set.of("actors", "internal.debug"),
          Set.of("engine", "routing", "internal.code"),
          Set.of("internal.lineage", "internal.fallback", "internal.environment"),
          Set.of("internal.blocks", "internal.names"),
          Set.of("shared", "jobs", "internal.plugins", "internal.results", "internal.spawned"),
          Set.of("submission", "execution"),
          Set.of("internal.isolation"),
          Set.of("protocol", "task", "scheduling"),
          Set.of("internal.faults", "internal.resumption"),
          Set.of("balancing", "internal.leases", "internal.placement"),
          Set.of("events", "peers", "probes"),
          Set.of("health", "internal.events"),
          Set.of("facts", "internal.heartbeats", "internal.admin"),
          Set.of("membership", "internal.context", "internal.exceptions", "internal.ssh"),
          Set.of("serialization", "storage", "transport", "artery", "internal.monitoring"),
          Set.of("internal.seeds"),
          Set.of("security", "datadir", "configuration", "internal.handles"),
          Set.of("settings", "internal.mailbox"),
          Set.of("services", "json", "internal.files", "internal.exit", "internal.values"),
          Set.of("records", "program", "internal.heap", "internal.schemas"),
          Set.of("internal.records", "internal.retries", "internal.objects"),
          Set.of("internal.libraries", "internal.text"));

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
