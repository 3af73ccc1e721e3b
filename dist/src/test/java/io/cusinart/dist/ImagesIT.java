package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Builds both Dockerfiles on a stand-in for their base, and runs them as their manifests say. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class ImagesIT {

  private static final Path SHOP = Path.of("target/shop");
  private static final Pattern REPORT = Pattern.compile("Writing report (\\d+)");
  private static final String CONNECTION =
      " --at cusinart-0.cusinart.cusinart.svc.cluster.local:7000 --tls /etc/cusinart/tls";

  /** The manual's {@code docker run}, by a user who has replaced {@code CUSINART_OPTS}. */
  private static final String WITHOUT_ARGUMENTS =
      """
      {"spec": {"template": {"spec": {
        "volumes": [{"name": "data", "emptyDir": {}}, {"name": "tmp", "emptyDir": {}}],
        "containers": [{
          "image": "cusinart",
          "env": [{"name": "CUSINART_OPTS", "value": ""}],
          "resources": {"limits": {"cpu": "2", "memory": "1Gi"}},
          "ports": [{"name": "http", "containerPort": 8080}],
          "readinessProbe": {"httpGet": {"path": "/ready", "port": "http"}},
          "volumeMounts": [
            {"name": "data", "mountPath": "/var/lib/cusinart"}, {"name": "tmp", "mountPath": "/tmp"}]
        }]}}}}
      """;

  private Sandbox sandbox;

  @BeforeEach
  void openSandbox(@TempDir Path directory) throws IOException {
    sandbox = new Sandbox(directory);
    Path kubectl =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
            .map(folder -> Path.of(folder, "kubectl"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseGet(() -> abort("kubectl is not on the PATH"));
    sandbox.open();
    sandbox.copy(kubectl, "kubectl");
    sandbox.run("sandbox create_base_image; cp /etc/hosts .; mkdir manifests");
  }

  @AfterEach
  void closeSandbox() throws IOException {
    sandbox.close();
  }

  @Test
  void nodeImageRunsAloneAndAsTheStatefulSet() throws IOException {
    sandbox.buildImage("cusinart", "/opt/cusinart");
    runsWithoutArguments();

    List<Pod> pods = createStatefulSet();
    startAll(pods);
    awaitThreeWorkers(pods.getFirst());
    for (Pod pod : pods) {
      assertUsesAotCache(pod);
    }
    returnsWithItsVolume(pods.getLast());
    awaitThreeWorkers(pods.getFirst());
    restartsOnCommand(pods);
  }

  private void runsWithoutArguments() throws IOException {
    var pod = new Pod(sandbox, Manifests.parse(WITHOUT_ARGUMENTS), "alone", "198.18.0.2");
    startAll(List.of(pod));
    assertUsesAotCache(pod);
    assertThat(pod.get("http", "/metrics")).contains("cusinart_").endsWith(" 200");
    assertThat(pod.exec("cat /proc/1/status").awaitExit(0))
        .contains("Name:\ttini", "Uid:\t10001", "CapEff:\t0000000000000000");
    // An orphan would remain as a zombie unless process 1 waited for it.
    String orphan = pod.exec("tail -f /dev/null & echo $!").awaitExit(0).strip();
    pod.exec("kill " + orphan).awaitExit(0);
    Sandbox.poll().untilAsserted(() -> pod.exec("test ! -e /proc/" + orphan).awaitExit(0));
    pod.stop();
  }

  private List<Pod> createStatefulSet() throws IOException {
    sandbox.run(
        """
        /opt/cusinart/deploy/kubernetes/certificates.sh ca 3 >manifests/secret.yaml
        ./kubectl kustomize /opt/cusinart/deploy/kubernetes >manifests/nodes.yaml
        """);
    Manifests manifests = Manifests.read(sandbox, "manifests");
    String domain = manifests.seedService() + "." + manifests.namespace() + ".svc.cluster.local";
    var pods = new ArrayList<Pod>();
    for (int i = 0; i < 3; i++) {
      pods.add(createPod(manifests, i, "cusinart-" + i + "." + domain));
    }
    return pods;
  }

  private static void assertUsesAotCache(Pod pod) throws IOException {
    // The JVM unmaps a cache that it refuses.
    assertThat(pod.exec("grep -hs '[.]aot$' /proc/[0-9]*/maps || true").awaitExit(0))
        .containsPattern("/opt/cusinart/aot/\\d+/node.aot");
  }

  private static void awaitThreeWorkers(Pod pod) {
    Sandbox.poll()
        .untilAsserted(() ->
            assertThat(pod.exec("cusinart status" + CONNECTION).awaitExit(0))
                .contains("3 of 3 workers"));
  }

  private static void returnsWithItsVolume(Pod pod) throws IOException {
    assertThat(pod.exec("ls /var/lib/cusinart/data").awaitExit(0)).isNotEmpty();
    assertThat(pod.stop()).doesNotContain("Read-only file system", "Permission denied");
    startAll(List.of(pod));
  }

  private static void restartsOnCommand(List<Pod> pods) throws IOException {
    Pod restarted = pods.get(1);
    Started command = pods.getFirst().exec("cusinart restart cusinart-1" + CONNECTION);
    Sandbox.poll()
        .failFast(() -> assertThat(command.process().isAlive()).as(command.output()).isTrue())
        .until(() -> !restarted.container().process().isAlive());
    assertThat(restarted.container().awaitExit(70)).contains("node cusinart-1 restarts: ");

    startAll(List.of(restarted));

    command.awaitExit(0);
    awaitThreeWorkers(pods.getFirst());
  }

  @Test
  void shopImageServesRequestsAndWritesEachReportOnce() throws IOException {
    assumeTrue(
        Files.exists(SHOP.resolve("target/shop.jar")), "needs the jar that .ci/build-shop creates");
    sandbox.copy(SHOP, "shop");
    sandbox.buildImage("shop", "shop");
    sandbox.run(
        """
        cusinart ca init --dir ca
        cusinart ca issue shop --dir ca --replicas
        ./kubectl create secret generic shop-certificate --from-file=ca/shop \
          --dry-run=client -o yaml >manifests/secret.yaml
        cp shop/kubernetes.yaml manifests
        """);
    Manifests manifests = Manifests.read(sandbox, "manifests");
    String seed = manifests.seedService();
    List<Pod> pods = List.of(createPod(manifests, 0, seed), createPod(manifests, 1, seed));

    startAll(pods);

    for (Pod pod : pods) {
      assertThat(pod.get("http", "/invoices?ids=1,2"))
          .isEqualTo("[\"invoice 1\",\"invoice 2\"] 200");
    }
    // Replicas that did not share a store would each write these reports.
    int earlier = reportsOf(pods).size();
    Sandbox.poll().untilAsserted(() -> assertThat(reportsOf(pods)).hasSizeGreaterThan(earlier + 1));
    assertThat(reportsOf(pods)).doesNotHaveDuplicates();
    assertThat(pods.getLast().stop()).contains("Graceful shutdown complete");
  }

  private static List<String> reportsOf(List<Pod> pods) throws IOException {
    var reports = new ArrayList<String>();
    for (Pod pod : pods) {
      REPORT
          .matcher(pod.container().output())
          .results()
          .forEach(each -> reports.add(each.group(1)));
    }
    return reports;
  }

  /** Creates a pod, and lists it in the hosts file that stands in for the cluster's DNS. */
  private Pod createPod(Manifests manifests, int ordinal, String dnsName) throws IOException {
    String name = manifests.workload().requiredAt("/metadata/name").asText() + "-" + ordinal;
    String address = "198.18.0." + (10 + ordinal);
    sandbox.run("echo %s %s %s >>hosts".formatted(address, name, dnsName));
    return new Pod(sandbox, manifests, name, address);
  }

  private static void startAll(List<Pod> pods) throws IOException {
    for (Pod pod : pods) {
      pod.start();
    }
    pods.forEach(Pod::awaitReady);
  }
}
