package io.cusinart.healing.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.FreePorts;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of {@code kubectl kustomize deploy/kubernetes}. Skipped without kubectl. */
@Tag("cluster")
final class RenderedManifestsTest {

  @Test
  void renderedResourcesReferToEachOtherAndLeaveReplicasAlone(@TempDir Path directory)
      throws Exception {
    String rendered;
    try (var tools = new KubernetesTools(directory, "kubectl")) {
      // Some builds of kubectl ask the default server for its version, whatever the command.
      tools.useServer(FreePorts.pick(1).getFirst(), "unused");
      rendered = tools.kubectl("kustomize manifests");
    }
    String nodes = resource(rendered, "StatefulSet");
    String config = resource(rendered, "ConfigMap");
    String role = resource(rendered, "Role");
    String account = nameOf(resource(rendered, "ServiceAccount"));

    assertThat(role).contains("resourceNames:\n  - " + nameOf(nodes) + "\n");
    assertThat(resource(rendered, "RoleBinding"))
        .contains(
            "kind: Role\n  name: " + nameOf(role) + "\n",
            "kind: ServiceAccount\n  name: " + account + "\n");
    assertThat(config)
        .contains(
            "stateful-set = \"" + nameOf(nodes) + "\"",
            "java.security: |",
            "networkaddress.cache.negative.ttl=1\n");
    assertThat(nodes)
        .contains(
            "name: " + nameOf(config) + "\n",
            "serviceAccountName: " + account + "\n",
            "serviceName: " + nameOf(resource(rendered, "Service")) + "\n",
            "-Djava.security.properties=/etc/cusinart/config/java.security")
        .doesNotContain("replicas:");
    // A ResourceQuota refuses a pod unless each of its containers has requests and limits.
    assertThat(Stream.of(nodes.split(" image: ", -1)).skip(1))
        .hasSize(2)
        .allSatisfy(container ->
            assertThat(container)
                .containsPattern(
                    "limits:\\s+cpu: \\S+\\s+memory: \\S+\\s+requests:\\s+cpu: \\S+\\s+memory: "));
  }

  private static String resource(String rendered, String kind) {
    return Stream.of(rendered.split("(?m)^---$", -1))
        .filter(each -> each.contains("\nkind: " + kind + "\n"))
        .findFirst()
        .orElseThrow();
  }

  private static String nameOf(String resource) {
    String key = "  name: ";
    return resource
        .lines()
        .filter(line -> line.startsWith(key))
        .findFirst()
        .orElseThrow()
        .substring(key.length());
  }
}
