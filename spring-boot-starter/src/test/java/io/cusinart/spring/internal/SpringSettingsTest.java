package io.cusinart.spring.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.WrongSettingsException;
import io.cusinart.spring.CusinartCustomizer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** The translation of Spring's environment into the settings of a node. Starts no node. */
final class SpringSettingsTest {

  private final MockEnvironment environment = new MockEnvironment();

  SpringSettingsTest() {
    ConfigurationPropertySources.attach(environment);
  }

  private void addYaml(String text) throws IOException {
    new YamlPropertySourceLoader()
        .load("yaml", new ByteArrayResource(text.getBytes(UTF_8), "application.yml"))
        .forEach(environment.getPropertySources()::addLast);
  }

  private void addVariables(Map<String, Object> variables) {
    environment
        .getPropertySources()
        .addLast(
            new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
  }

  private NodeLauncher.Plan plan(CusinartCustomizer... customizers) {
    return new NodeLauncher(
            environment,
            List.of("shop"),
            List.of("sales.Order", "org.Order", "Order"),
            List.of(customizers),
            NodeHooks.NONE)
        .plan();
  }

  private Config config() {
    return plan().extensions().plugins().config().orElseThrow().getConfig("cusinart");
  }

  @Test
  void yamlMayHaveNestedMapsRelaxedNamesAndPlaceholders() throws IOException {
    addYaml(
        """
        shop.port: 7000
        cusinart:
          node: { port: "${shop.port}", labels: [gpu, zone=a] }
          execution.cpuThreads: 3
          cluster:
            come_back: off
          health:
        """);

    NodeSettings settings = plan().settings();

    assertThat(settings.port()).isEqualTo(7000);
    assertThat(settings.labels()).containsExactlyInAnyOrder("gpu", "zone=a");
    assertThat(settings.kernel().execution().effectiveCpuThreads()).isEqualTo(3);
    assertThat(settings.kernel().cluster().comeBack()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seeds: 'a:1, b:2'",
        "seeds: ['a:1', 'b:2']",
        "'seeds[0]': 'a:1', 'seeds[1]': 'b:2'",
        "seeds.0: 'a:1', seeds.1: 'b:2'"
      })
  void listMayBeTextOrHaveIndices(String seeds) throws IOException {
    addYaml("cusinart.node: {" + seeds + "}");

    assertThat(plan().settings().seeds()).containsExactly("a:1", "b:2");
  }

  @ParameterizedTest
  @CsvSource({
    "1500ms, 1500",
    "2s, 2000",
    "2 s, 2000",
    "1 min, 60000",
    "PT1M, 60000",
    "PT0.5S, 500"
  })
  void durationMayHaveEitherNotation(String text, long millis) {
    environment.setProperty("cusinart.execution.drain-timeout", text);

    assertThat(NodeSettings.from(config().atKey("cusinart")).kernel().execution().drainTimeout())
        .isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @CsvSource({"2MB, 2097152", "2 MB, 2097152", "2 MiB, 2097152", "512KB, 524288", "4096, 4096"})
  void unitsOfSizesArePowersOf1024AsElsewhereInSpring(String text, int bytes) {
    environment.setProperty("cusinart.serialization.max-bytes", text);

    assertThat(plan().settings().kernel().serialization().maxBytes()).isEqualTo(bytes);
  }

  @Test
  void variablesOverrideFilesAndAMistypedOneIsOnlyAWarning() throws IOException {
    addVariables(
        Map.of(
            "CUSINART_NODE_SEEDS", "a:1,b:2",
            "CUSINART_NODE_LABELS_0", "gpu",
            "CUSINART_CLUSTER_REMOVE_AFTER", "30s",
            "CUSINART_CLUSTER_FORMAFTER", "7s",
            "CUSINART_NODE_SEDS", "c:3",
            "CUSINART_HOME", "/opt/cusinart",
            "CUSINART_SERVICE_PORT", "7000"));
    addYaml("cusinart.node.seeds: [c:3]");
    var log = new ListAppender<ILoggingEvent>();
    var logger = (Logger) LoggerFactory.getLogger(SpringSettings.class);
    log.start();
    logger.addAppender(log);
    try {
      Config config = config();

      assertThat(config.getStringList("node.seeds")).containsExactly("a:1", "b:2");
      assertThat(config.getStringList("node.labels")).containsExactly("gpu");
      assertThat(config.getDuration("cluster.remove-after")).hasSeconds(30);
      assertThat(config.getDuration("cluster.form-after")).hasSeconds(7);
      assertThat(log.list).singleElement().asString().contains("[CUSINART_NODE_SEDS]");
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void settingsOfOtherModulesOnTheClassPathAreRead() {
    environment.setProperty("cusinart.results.timeToLive", "P2D");

    assertThat(config().getDuration("results.time-to-live")).hasDays(2);
  }

  @Test
  void allErrorsAreReportedWithTheirPlacesAndSuggestions() throws IOException {
    addYaml(
        """
        cusinart:
          node:
            seed: [a:1]
            port: seven
          execution.drain-timeout: 500
          clustr.size: 3
          tls.directory.path: secret
        """);

    assertThatThrownBy(this::plan)
        .isInstanceOfSatisfying(
            WrongSettingsException.class,
            wrong ->
                assertThat(wrong.refusals())
                    .allMatch(line -> line.contains("[application.yml] - "))
                    .satisfiesExactly(
                        line -> assertThat(line).contains("- 3:", "mean cusinart.node.seeds?"),
                        line -> assertThat(line).contains("- 4:", "must be a whole number"),
                        line -> assertThat(line).contains("- 5:", "must be a time with its unit"),
                        line -> assertThat(line).contains("- 6:", "mean cusinart.cluster?"),
                        line -> assertThat(line).contains("- 7:", "must be a text")))
        .hasMessageNotContaining("secret");
  }

  @Test
  void systemPropertiesOfTheLauncherAndOfTestsAreNoErrors() {
    var properties = new Properties();
    properties.setProperty("cusinart.test.seed", "1");
    properties.setProperty("cusinart.node.port", "7000");
    environment
        .getPropertySources()
        .addLast(
            new PropertiesPropertySource(
                StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, properties));

    assertThat(plan().settings().port()).isEqualTo(7000);
  }

  @Test
  void packagesOfTheApplicationAndItsEntitiesAreAddedToTheListedClasses() {
    environment.setProperty("cusinart.serialization.application-classes", "money.Amount");

    assertThat(config().getStringList("serialization.application-classes"))
        .containsExactly("money.Amount", "shop.*", "sales.*");
  }

  @Test
  void starterHasItsOwnDefaultsWhichPropertiesOverride() {
    assertThat(plan().settings().kernel().cluster().leaveOnExit()).isFalse();
    assertThat(config().getStringList("serialization.exceptions")).containsExactly("shop.*");
    assertThat(config().getBoolean("node.wait-for-cluster")).isTrue();

    environment.setProperty("cusinart.node.worker", "false");
    assertThat(config().getBoolean("node.wait-for-cluster")).isFalse();

    environment.setProperty("cusinart.node.wait-for-cluster", "true");
    environment.setProperty("cusinart.serialization.exceptions", "");
    assertThat(config().getBoolean("node.wait-for-cluster")).isTrue();
    assertThat(config().getStringList("serialization.exceptions")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "spring.application.name, ' my shop', my-shop-[0-9a-f]{8}",
    "spring.application.name, '', application-[0-9a-f]{8}",
    "cusinart.node.name, first, first",
    "cusinart.node.data, /var/lib/shop, shop",
    "cusinart.node.worker, false, shop",
    "cusinart.tls.enabled, true, node"
  })
  void nodeIsNamedAfterTheApplication(String key, String value, String pattern) {
    environment.setProperty("spring.application.name", "shop");
    environment.setProperty("cusinart.tls.directory", "/etc/cusinart");
    environment.setProperty(key, value);

    assertThat(plan().settings().name().value()).matches(pattern);
  }

  @Test
  void customizerThatReplacesTheExtensionsDoesNotLoseSpringsSettings() {
    environment.setProperty("cusinart.code.shipping", "true");

    NodeLauncher.Plan plan =
        plan(
            new CusinartCustomizer() {
              @Override
              public NodeSettings settings(NodeSettings settings) {
                return settings.withName("custom");
              }

              @Override
              public Extensions extensions(Extensions extensions) {
                return Extensions.NONE.withServices("own");
              }
            });

    assertThat(plan.settings().name().value()).isEqualTo("custom");
    assertThat(plan.extensions().plugins().services()).containsExactly("own");
    assertThat(
            plan.extensions().plugins().config().orElseThrow().getBoolean("cusinart.code.shipping"))
        .isTrue();
  }
}
