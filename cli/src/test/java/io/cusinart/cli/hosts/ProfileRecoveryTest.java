package io.cusinart.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.cli.options.UserLocale;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProfileRecoveryTest {

  private static final SshHost ADA = SshHost.parse("ada");
  private static final SshHost BO = SshHost.parse("bo");
  private static final HostInventory EMPTY = HostInventory.create("me", List.of());

  private final HostedOptions options =
      HostedOptions.NONE
          .plusServices(List.of("kvs"))
          .withJvm(List.of("-Xmx1g", "-Duser.timezone=UTC"))
          .withSettings(Map.of("cluster.name", "\"lab\"", "node.port", "7100"));
  private final HostInventory lost =
      new HostInventory("me", hosts("ada=10.0.0.1,bo=fd00::2,cy=10.0.0.3"), 4, false, options);

  /** The options for the locale with which the nodes were started. */
  private String locale = "";

  private static List<SshHost> hosts(String list) {
    return Stream.of(list.split(",", -1)).map(SshHost::parse).toList();
  }

  private HostFacts node(String arguments, HostInventory inventory, int time) {
    String settings = new HostedSettings(inventory.options()).fileOf(inventory);
    return new HostFacts(
        Map.of(
            "directory",
            "/d",
            "arguments",
            arguments,
            "jvm",
            "-Dcusinart.kvs.host=10.0.0.1 -XX:MaxRAMPercentage=30 %s-Xmx1g -Duser.timezone=UTC"
                .formatted(locale),
            "settings",
            Base64.getEncoder().encodeToString(settings.getBytes(UTF_8)),
            "configured",
            String.valueOf(time)),
        Instant.EPOCH,
        Instant.EPOCH);
  }

  private HostInventory rebuild(String listed) {
    HostInventory stale = lost.with(lost.hosts(), HostedOptions.NONE).withSize(3);
    Map<SshHost, HostFacts> recalled =
        Map.of(ADA, node("--host 10.0.0.1", stale, 1), BO, node("--host fd00::2", lost, 2));
    return new ProfileRecovery(hosts(listed), recalled).rebuild(EMPTY, false);
  }

  @Test
  void nodeThatWasConfiguredLastGivesTheSizeAndTheOptions() {
    HostInventory rebuilt = rebuild("ada,bo,cy");

    assertThat(rebuilt.hosts())
        .extracting(SshHost::address)
        .containsExactly("10.0.0.1", "fd00::2", "10.0.0.3");
    assertThat(rebuilt.hosts()).extracting(SshHost::directory).containsExactly("/d", "/d", "");
    assertThat(rebuilt.options().jvm()).isEqualTo(options.jvm());
    assertThat(new HostedSettings(rebuilt.options()).fileOf(rebuilt))
        .isEqualTo(new HostedSettings(options).fileOf(lost));
  }

  @Test
  void zoneAndLocaleThatUpHasChosenAreNotTakenForOptionsOfTheUser() {
    locale = String.join(" ", UserLocale.ofThisJvm().jvmOptions(options.jvm())) + " ";

    assertThat(rebuild("ada,bo,cy").options().jvm()).isEqualTo(options.jvm());
  }

  @Test
  void hostIsNeverTakenFromTheFilesOfANodeOrGuessed() {
    assertThatThrownBy(() -> rebuild("ada,bo")).hasMessageContaining("also has hosts at 10.0.0.3");
    assertThatThrownBy(() -> rebuild("ada,bo,cy,di")).hasMessageContaining("HOST=ADDRESS");
    assertThat(rebuild("ada,bo,cy=10.0.0.3,di").hosts())
        .extracting(SshHost::name)
        .containsExactly("ada", "bo", "cy");
  }

  @Test
  void librariesMustBeRepeated() {
    var recovery =
        new ProfileRecovery(
            List.of(ADA), Map.of(ADA, node("--host 10.0.0.1 --lib a.jar", lost, 1)));
    assertThatThrownBy(() -> recovery.rebuild(EMPTY, false)).hasMessageContaining("--lib");
  }

  @Test
  void hostsWithoutNodesDoNotBecomeANewCluster() {
    assertThatThrownBy(() -> new ProfileRecovery(List.of(ADA), Map.of()).rebuild(EMPTY, false))
        .hasMessageContaining("no host that answers has a node");
  }
}
