package io.cusinart.healing.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.healing.SelfHealingCluster;
import io.cusinart.healing.plan.HealingSettings;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The provisioner for Kubernetes against {@link MockApiServer}. */
@Tag("cluster")
final class KubernetesProvisionerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Path directory;
  private final MockApiServer api;
  private final KubernetesProvisioner provisioner;

  KubernetesProvisionerTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    this.api = new MockApiServer(directory, 1);
    this.provisioner = new KubernetesProvisioner(api.settings("node"));
  }

  @AfterEach
  void closeServer() {
    provisioner.close();
    api.close();
  }

  @Test
  void stepsChangeTheReplicasAndAPodThatStillDrainsIsListed() {
    assertThat(provisioner.applyStep("1", new AddNode())).isTrue();
    api.pods.set(2);
    assertThatThrownBy(() -> provisioner.applyStep("2", new RemoveNode("node-0")))
        .hasMessageContaining("removes its last");
    assertThat(provisioner.applyStep("2", new RemoveNode("node-1"))).isTrue();

    assertThat(provisioner.observeNodes().nodes())
        .map(each -> each.name() + " " + each.phase())
        .containsExactly("node-0 RUNNING", "node-1 STOPPING");
  }

  @Test
  void aPendingPodIsStartingIfThePodsMayBeListed() {
    api.replicas.set(3);
    assertThat(provisioner.observeNodes().nodes())
        .map(each -> each.phase().name())
        .containsOnly("RUNNING");

    api.started = Optional.of(List.of("node-0", "node-2"));
    assertThat(provisioner.observeNodes().nodes())
        .map(each -> each.phase().name())
        .containsExactly("RUNNING", "STARTING", "RUNNING");
  }

  @Test
  void aStepIsRefusedIfTheStatefulSetHasChangedBeforeOrDuringIt() {
    api.version.set(2);
    assertThat(provisioner.applyStep("1", new AddNode())).isFalse();
    api.beforeUpdate = api.version::incrementAndGet;
    assertThat(provisioner.applyStep("2", new AddNode())).isFalse();
    assertThat(api.replicas).hasValue(1);
  }

  @Test
  void aRotatedTokenIsUsedForTheNextRequest() throws IOException {
    api.token = "second";
    assertThatThrownBy(provisioner::observeNodes).hasMessageContaining("401; check the token");
    Files.writeString(directory.resolve("token"), "second\n");
    assertThat(provisioner.observeNodes().count()).isOne();
  }

  @Test
  void failuresOfTheApiServerNameTheirCure() {
    api.mayUpdate = false;
    assertThatThrownBy(() -> provisioner.applyStep("1", new AddNode()))
        .hasMessageContaining("403; allow the service account");
    try (var other = new KubernetesProvisioner(api.settings("other"))) {
      assertThatThrownBy(other::observeNodes)
          .hasMessageContaining("404; check healing.kubernetes.stateful-set");
    }
    for (String reply : List.of("<html>", "[]", "{}")) {
      api.editReply = _ -> reply;
      assertThatThrownBy(provisioner::observeNodes)
          .hasMessageContaining("does not reply with a Scale");
    }
  }

  @Test
  void anApiServerOfAnotherAuthorityIsNotTrusted() throws Exception {
    try (var other = new MockApiServer(directory.resolve("other"), 1);
        var client =
            new KubernetesProvisioner(
                new KubernetesSettings("node", other.settings("node").apiServer(), directory))) {
      assertThatThrownBy(client::observeNodes).hasMessageContaining("SSLHandshakeException");
    }
  }

  /** The test plays the controller of the StatefulSet. */
  @Test
  @Tag("long")
  void nodesOfAProgramScaleTheirStatefulSetAndALaterPodLearnsTheSize() {
    ClusterToml file =
        ClusterToml.parse(
            "test",
            "cluster.size = 1\nhealing = {mode = 'act', interval = '200 ms'}\nscaling = {min = 2, interval = '200 ms'}");
    try (var first = Cusinart.start(file.alone().withName("node-0"))) {
      SelfHealingCluster.start(first, provisioner, file.of(HealingSettings::from));
      Awaitility.await().atMost(TIMEOUT).until(() -> api.replicas.get() == 2);
      try (var second =
          Cusinart.start(
              file.alone().withName("node-1").withSeeds(List.of(first.self().address())))) {
        var healing = SelfHealingCluster.start(second, provisioner);
        Awaitility.await()
            .atMost(TIMEOUT)
            .until(() -> healing.status().reason().startsWith("2 of 2 nodes are up"));
        assertThat(second.services().membership().now().expectedWorkers()).isEqualTo(2);
      }
    }
  }
}
