package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.cli.options.UserLocale;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.NodeSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostedSettingsTest {

  private static final SshHost ADA = SshHost.parse("ada=10.0.0.1");
  private static final UserLocale NO_LOCALE = new UserLocale(Map.of());
  private static final HostInventory ONE =
      new HostInventory("me", List.of(ADA), 1, false, HostedOptions.NONE);

  private static HostedSettings settings(String toml, String... services) {
    return new HostedSettings(
        HostedOptions.NONE
            .withSettings(HostedSettings.valuesOf(ClusterToml.parse("mine.toml", toml)))
            .plusServices(List.of(services)),
        NO_LOCALE);
  }

  private static NodeLaunch launch(HostedSettings settings, String release, String addresses) {
    var facts = new HostFacts(Map.of("addresses", addresses), Instant.EPOCH, Instant.EPOCH);
    return NodeLaunch.of(ADA, facts, settings, release, List.of(), "/jdk");
  }

  @Test
  void fileHasTheUsersSettingsAndThoseOfTheCluster() {
    HostedSettings settings =
        settings(
            "[node]\nport = 9100\n[code]\nshipping = false\n[kvs]\npassword = 'a\"\\ $b'\n", "kvs");
    ClusterToml file =
        ClusterToml.parse("cluster.toml", settings.fileOf(ONE.plus(SshHost.parse("bo=fd00::2"))));

    NodeSettings node = file.alone();
    assertThat(node.seeds()).containsExactly("10.0.0.1:9100", "[fd00::2]:9100");
    assertThat(node.kernel().cluster().size()).isEqualTo(2);
    assertThat(node.kernel().transport().actorPort()).isEqualTo(9101);
    assertThat(file.values().getBoolean("cusinart.code.shipping")).isFalse();
    assertThat(file.values().getString("cusinart.kvs.password")).isEqualTo("a\"\\ $b");
  }

  @Test
  void emptyFileGivesTheDefaults() {
    assertThat(settings("").fixedText()).contains("node.port = 7000\n", "code.shipping = true\n");
  }

  @Test
  void settingsThatDifferBetweenHostsAndPortsThatCollideAreRefused() {
    assertThatThrownBy(() -> settings("\nnode.host = 'ada'"))
        .hasMessageContaining("mine.toml:2: node.host is chosen by");
    assertThatThrownBy(() -> settings("kvs.port = 7001", "kvs"))
        .hasMessageContaining("both use port 7001");
  }

  @Test
  void onlyServicesThatAuthenticateListenOnTheHostsAddress() {
    assertThat(settings("", "kvs", "log", "files").publishedHostKeys())
        .containsExactly("files.host", "kvs.host", "log-service.host");
    assertThat(
            settings("kvs.tls = false\nfiles.host = '127.0.0.1'", "kvs", "files")
                .publishedHostKeys())
        .isEmpty();
  }

  @Test
  void addressThatIsOnNoInterfaceIsOnlyAdvertised() {
    assertThat(launch(settings(""), "r", "10.0.0.1").text()).contains("'--bind' '10.0.0.1'");
    assertThat(launch(settings(""), "r", "172.16.0.1").text())
        .contains("'--host' '10.0.0.1' '--bind' '0.0.0.0'");
  }

  private static String launchOn(HostedSettings settings, String memoryMib, String heapPercent) {
    var values = Map.of("memory-mib", memoryMib, "heap-percent", heapPercent);
    var facts = new HostFacts(values, Instant.EPOCH, Instant.EPOCH);
    return NodeLaunch.of(ADA, facts, settings, "r", List.of(), "/jdk").text();
  }

  @ParameterizedTest
  @CsvSource({
    "2048, '', 25",
    "4096, '', 30",
    "8192, '', 55",
    "4096, drivers.max-running = 2, 55",
    "16384, drivers.max-heap = '2 GiB', 37"
  })
  void defaultHeapLeavesRoomForPrograms(String memoryMib, String toml, int percent) {
    assertThat(launchOn(settings(toml), memoryMib, ""))
        .contains("CUSINART_OPTS='-XX:MaxRAMPercentage=" + percent + "'");
  }

  @Test
  void launcherChoosesTheHeapIfProgramsFitOrAreOff() {
    assertThat(launchOn(settings(""), "16384", "")).doesNotContain("MaxRAM");
    assertThat(launchOn(settings("code.shipping = false"), "2048", "")).doesNotContain("MaxRAM");
  }

  @Test
  void heapOfAnExistingNodeIsNotLowered() {
    for (HostedSettings each : List.of(settings(""), settings("", "kvs"))) {
      assertThat(launchOn(each, "4096", "")).contains("MaxRAMPercentage=30");
      assertThat(launchOn(each, "4096", "30")).isEqualTo(launchOn(each, "4096", ""));
      assertThat(launchOn(each, "8192", "30")).contains("MaxRAMPercentage=55");
      assertThat(launchOn(each, "4096", "45")).contains("MaxRAMPercentage=45");
      assertThat(launchOn(each, "4096", "60")).doesNotContain("MaxRAM");
    }
  }

  @Test
  void programsThatDoNotFitBesideTheHeapAreReported() {
    assertThat(settings("").driverMemory().describeOvercommit(1228, 4096)).isEmpty();
    assertThat(settings("").driverMemory().describeOvercommit(2457, 4096).orElseThrow())
        .contains("2457 MiB and 4 programs of 512 MiB", "4096 MiB", "drivers.max-running");
  }

  private static NodeLaunch launchIn(String zone, String... jvm) {
    var system = new Properties();
    system.putAll(Map.of("user.language", "en", "user.language.format", "de"));
    var locale = UserLocale.of(system, TimeZone.getTimeZone(zone));
    return launch(new HostedSettings(HostedOptions.NONE.withJvm(List.of(jvm)), locale), "r", "");
  }

  @Test
  void nodeHasTheZoneAndLocaleOfItsUserAndIsRestartedForOthers() {
    NodeLaunch launch = launchIn("Asia/Tokyo");

    assertThat(launch.text())
        .contains(
            "-Duser.country= -Duser.language=en -Duser.language.format=de ",
            "-Duser.timezone=Asia/Tokyo ");
    assertThat(launch.fingerprint())
        .isEqualTo(launchIn("Asia/Tokyo").fingerprint())
        .isNotEqualTo(launchIn("UTC").fingerprint());
  }

  @Test
  void jvmOptionsTakePrecedenceOverTheZoneAndLocaleOfTheUser() {
    assertThat(launchIn("Asia/Tokyo", "-Duser.timezone=UTC", "-Duser.language=fr").text())
        .contains(" -Duser.timezone=UTC -Duser.language=fr'")
        .doesNotContain("user.language.format");
  }

  @Test
  void releaseSettingsAndServicesChangeTheFingerprint() {
    assertThat(
            Stream.of(
                    launch(settings(""), "r", "10.0.0.1"),
                    launch(settings(""), "s", "10.0.0.1"),
                    launch(settings("", "chat"), "r", "10.0.0.1"),
                    launch(settings("execution.cpu-threads = 2"), "r", "10.0.0.1"))
                .map(NodeLaunch::fingerprint))
        .doesNotHaveDuplicates();
  }

  @Test
  void hostsNeedNotReachThePortsOfDrivers() throws Exception {
    assertThat(settings("").peerPorts()).containsExactly(7000, 7001);
  }

  @Test
  void supervisorProbesTheAddressOnWhichTheNodeListens() {
    assertThat(launch(settings(""), "r", "10.0.0.1").text().replace("'", "").lines())
        .contains("probe_host=10.0.0.1", "probe_port=7000", "probe_interval=5", "max_silence=25");
    assertThat(launch(settings("healing.silence = '2 m'"), "r", "").text().replace("'", "").lines())
        .contains("probe_host=127.0.0.1", "max_silence=120");
  }
}
