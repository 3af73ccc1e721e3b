package io.cusinart.spring.internal;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.services.HealthIssue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The health of a node in the terms of Actuator, but without its types, which differ between the
 * versions of Spring Boot.
 */
record NodeHealthReport(String status, Map<String, Object> details) {

  static final NodeHealthReport NOT_RUNNING =
      new NodeHealthReport("DOWN", Map.of("issues", List.of("node: the node is not running")));

  static NodeHealthReport of(NodeInfo self, List<HealthIssue> all) {
    List<String> issues = describe(all, true);
    List<String> warnings = describe(all, false);
    var details = new LinkedHashMap<String, Object>();
    details.put("node", self.id().value());
    details.put("state", self.state().name());
    if (!issues.isEmpty()) {
      details.put("issues", issues);
    }
    if (!warnings.isEmpty()) {
      details.put("warnings", warnings);
    }
    return new NodeHealthReport(issues.isEmpty() ? "UP" : "DOWN", details);
  }

  private static List<String> describe(List<HealthIssue> all, boolean blocking) {
    return all.stream()
        .filter(each -> each.blocking() == blocking)
        .map(each -> each.check() + ": " + each.text())
        .toList();
  }
}
