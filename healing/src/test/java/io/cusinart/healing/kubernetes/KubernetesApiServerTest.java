package io.cusinart.healing.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.process.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manifests and the provisioner against a real API server with RBAC, which the test starts on
 * the loopback interface. Skipped without etcd, kube-apiserver and kubectl.
 */
@Tag("long")
@Timeout(300)
final class KubernetesApiServerTest {

  private final Path directory;
  private final List<Integer> ports = FreePorts.pick(3);

  KubernetesApiServerTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void provisionerScalesTheAppliedStatefulSetAndApplyingAgainKeepsItsSize() throws Exception {
    try (var tools = new KubernetesTools(directory, "etcd", "kube-apiserver", "kubectl")) {
      startServer(tools);
      install(tools);
      try (var provisioner = provisioner("cusinart");
          var misspelled = provisioner("other")) {
        String version = provisioner.observeNodes().version();
        assertThat(provisioner.applyStep(version, new AddNode())).isTrue();
        assertThat(provisioner.applyStep(version, new AddNode())).isFalse();

        tools.kubectl("apply -k manifests");
        assertThat(provisioner.observeNodes().count()).isEqualTo(4);

        assertThat(
                provisioner.applyStep(
                    provisioner.observeNodes().version(), new RemoveNode("cusinart-3")))
            .isTrue();
        assertThat(provisioner.observeNodes().count()).isEqualTo(3);
        assertThatThrownBy(misspelled::observeNodes)
            .hasMessageContainingAll("403", "healing.kubernetes.stateful-set");

        upgradeFromManifestWithReplicas(tools, 5);
        assertThat(provisioner.observeNodes().count()).isEqualTo(5);
      }
    }
  }

  @Test
  void podsThatArePendingOrMissingAreStartingUnlessTheRoleHidesThem() throws Exception {
    try (var tools = new KubernetesTools(directory, "etcd", "kube-apiserver", "kubectl")) {
      startServer(tools);
      install(tools);
      tools.kubectl("create serviceaccount default");
      String labels =
          tools.kubectl(
              "get statefulset cusinart --subresource scale -o jsonpath={.status.selector}");
      tools.kubectl("run cusinart-0 --image none --labels " + labels);
      tools.kubectl("run cusinart-1 --image none --labels " + labels);
      tools.kubectl(
          "patch pod cusinart-0 --subresource status -p {\"status\":{\"phase\":\"Running\"}}");
      try (var provisioner = provisioner("cusinart")) {
        assertThat(phasesOf(provisioner)).containsExactly("RUNNING", "STARTING", "STARTING");

        tools.kubectl(
            "patch role cusinart --type json -p [{\"op\":\"remove\",\"path\":\"/rules/1\"}]");
        await().untilAsserted(() -> assertThat(phasesOf(provisioner)).containsOnly("RUNNING"));
      }
    }
  }

  private static List<String> phasesOf(KubernetesProvisioner provisioner) {
    return provisioner.observeNodes().nodes().stream().map(each -> each.phase().name()).toList();
  }

  @Test
  void manifestOfTheSpringBootExampleIsValidAndMeetsTheRestrictedPodSecurityStandard()
      throws Exception {
    Files.copy(Path.of("../examples/spring-boot/kubernetes.yaml"), directory.resolve("shop.yaml"));
    try (var tools = new KubernetesTools(directory, "etcd", "kube-apiserver", "kubectl")) {
      startServer(tools);
      tools.kubectl("create namespace cusinart");
      tools.kubectl("label namespace cusinart pod-security.kubernetes.io/warn=restricted");

      assertThat(tools.kubectl("apply --validate=strict --warnings-as-errors -f shop.yaml"))
          .contains("service/shop-nodes created", "deployment.apps/shop created");
    }
  }

  /** Follows {@code docs/deployment.md}, and writes the files that a pod's service account has. */
  private void install(KubernetesTools tools) throws Exception {
    tools.kubectl("create namespace cusinart");
    tools.kubectl("label namespace cusinart pod-security.kubernetes.io/warn=restricted");
    tools.kubectl("apply -k manifests");
    assertThat(directory.resolve("kubectl.err")).content().doesNotContain("PodSecurity");
    tools.kubectl("scale statefulset cusinart --replicas 3");
    Files.writeString(directory.resolve("token"), tools.kubectl("create token cusinart"));
    Files.writeString(directory.resolve("namespace"), "cusinart");
    Files.copy(directory.resolve("apiserver.crt"), directory.resolve("ca.crt"));
  }

  private void upgradeFromManifestWithReplicas(KubernetesTools tools, int replicas)
      throws Exception {
    Files.writeString(
        directory.resolve("old.yaml"),
        tools
            .kubectl("kustomize manifests")
            .replace("  serviceName:", "  replicas: " + replicas + "\n  serviceName:"));
    tools.kubectl("apply -f old.yaml");
    tools.kubectl(
        "annotate statefulset cusinart kubectl.kubernetes.io/last-applied-configuration-");
    tools.kubectl("apply -k manifests");
  }

  private KubernetesProvisioner provisioner(String statefulSet) {
    return new KubernetesProvisioner(
        new KubernetesSettings(
            statefulSet, URI.create("https://127.0.0.1:" + ports.getFirst()), directory));
  }

  private void startServer(KubernetesTools tools) throws Exception {
    String token = UUID.randomUUID().toString();
    Files.writeString(directory.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        directory.resolve("accounts.key"),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key)));
    String etcd = "http://127.0.0.1:" + ports.get(1);
    tools.start(
        "etcd",
        """
        etcd --listen-client-urls %1$s --advertise-client-urls %1$s
          --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s --initial-cluster default=%2$s
        """
            .formatted(etcd, "http://127.0.0.1:" + ports.get(2)));
    tools.start(
        "api",
        """
        kube-apiserver --etcd-servers %1$s --bind-address 127.0.0.1 --advertise-address 127.0.0.1
          --secure-port %2$s --endpoint-reconciler-type none --cert-dir . --authorization-mode RBAC
          --token-auth-file tokens.csv --service-account-issuer https://127.0.0.1:%2$s
          --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
        """
            .formatted(etcd, ports.getFirst()));
    tools.useServer(ports.getFirst(), token);
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> tools.kubectl("get --raw /readyz"));
  }
}
