package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.program.ProgramEnvironment;
import java.net.ProxySelector;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which properties and variables the classes of a shipped build get from the JDK. */
@Tag("cluster")
@Isolated
final class BuildEnvironmentTest {

  private static final ProgramEnvironment SHOP =
      new ProgramEnvironment(
          Map.of("SHOP_REGION", "eu"),
          Map.of("shop.vat", "19", "shop.mask", "0x10", "shop.open", "TRUE"));

  private static final String[] FILES = {
    "application.conf=shop { vat = 0, region = none, region = ${?SHOP_REGION}, rate = ${shop.vat} }",
    "sale.conf=shop.rate = 5"
  };

  private final Properties original = System.getProperties();
  private final ProxySelector selector = ProxySelector.getDefault();
  private final Path directory;

  BuildEnvironmentTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @BeforeEach
  void copyProperties() {
    System.setProperties((Properties) original.clone());
  }

  @AfterEach
  void restoreJvm() {
    System.setProperties(original);
    ProxySelector.setDefault(selector);
  }

  private static Map<Object, Object> shopPropertiesOfJvm() {
    var all = new HashMap<>(System.getProperties());
    all.keySet().removeIf(name -> !name.toString().startsWith("shop."));
    return all;
  }

  /** Runs statements in a new build, and returns the values of the expressions after them. */
  private Object run(ProgramEnvironment passed, String statements, String expressions)
      throws Exception {
    String body = "%s return java.util.Arrays.asList(%s);".formatted(statements, expressions);
    try (var build =
        new ShippedClassLoader(
            List.of(ShippedClassLoaderTest.jar(directory, body, FILES)),
            ClassLoader.getSystemClassLoader(),
            Set.of(),
            new BuildEnvironment(passed))) {
      return ShippedClassLoaderTest.appOf(build).call();
    }
  }

  @Test
  void everyGetterReturnsTheValuesOfTheProgram() throws Exception {
    String reads =
        """
        System.getProperty("shop.vat"), System.getProperty("shop.vat", "0"),
        System.getProperties().get("shop.vat"),
        Integer.getInteger("shop.vat"), Integer.getInteger("shop.mask", 0),
        Long.getLong("shop.vat"), Long.getLong("shop.mask", 0), Boolean.getBoolean("shop.open"),
        System.getenv("SHOP_REGION"), System.getenv().get("SHOP_REGION")
        """;

    assertThat(run(SHOP, "", reads))
        .isEqualTo(List.of("19", "19", "19", 19, 16, 19L, 16L, true, "eu", "eu"));
  }

  @Test
  void otherNamesAndMalformedValuesGiveWhatTheJdkGives() throws Exception {
    String reads =
        """
        System.getProperty("java.home"), System.getenv("PATH"),
        System.getProperty("shop.none"), System.getProperty("shop.none", "0"), System.getenv("SHOP"),
        Integer.getInteger("shop.open"), Integer.getInteger("", 1), Long.getLong(null, 2),
        Long.getLong("shop.open", null), Boolean.getBoolean(null), Boolean.getBoolean("shop.vat")
        """;

    assertThat(run(SHOP, "", reads))
        .isEqualTo(
            Arrays.<Object>asList(
                System.getProperty("java.home"),
                System.getenv("PATH"),
                null,
                "0",
                null,
                null,
                1,
                2L,
                null,
                false,
                false));
  }

  @Test
  void referencesInitializersAndOtherThreadsSeeTheValues() throws Exception {
    String statements =
        """
        class Rates { static final int VAT = Integer.getInteger("shop.vat", 0); }
        var name = java.util.concurrent.CompletableFuture.completedFuture("shop.vat");
        """;
    String reads =
        """
        Rates.VAT, name.thenApplyAsync(System::getProperty).join(),
        name.thenApplyAsync(Long::getLong, Thread::startVirtualThread).join(),
        java.util.Optional.of("SHOP_REGION").map(System::getenv).get()
        """;

    assertThat(run(SHOP, statements, reads)).isEqualTo(List.of(19, "19", 19L, "eu"));
  }

  @Test
  void changeReachesTheJvmAndReplacesThePassedValue() throws Exception {
    String changes =
        """
        System.setProperty("shop.vat", "7"), Integer.getInteger("shop.vat"),
        System.clearProperty("shop.open"), System.getProperty("shop.open"),
        System.getProperties().put("shop.new", "a"), System.getProperty("shop.new")
        """;

    assertThat(run(SHOP, "", changes))
        .isEqualTo(Arrays.<Object>asList("19", 7, "TRUE", null, null, "a"));
    assertThat(shopPropertiesOfJvm()).isEqualTo(Map.of("shop.vat", "7", "shop.new", "a"));
    assertThat(run(SHOP, "", "System.getProperty(\"shop.vat\"), System.getProperty(\"shop.new\")"))
        .isEqualTo(List.of("19", "a"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "all.putAll(java.util.Map.of(\"shop.vat\", \"7\"));",
        "all.load(new java.io.StringReader(\"shop.vat=7\"));",
        "all.setProperty(\"shop.vat\", \"7\");",
        "all.merge(\"shop.vat\", \"7\", (a, b) -> b);",
        "all.replace(\"shop.vat\", \"19\", \"7\");",
        "all.keySet().remove(\"shop.vat\"); all.putIfAbsent(\"shop.vat\", \"7\");",
        "for (var e : all.entrySet()) if (e.getKey().equals(\"shop.vat\")) e.setValue(\"7\");",
        "System.setProperty(\"shop.vat\", \"7\");"
      })
  void everyWayToChangeAPropertyReachesTheJvm(String change) throws Exception {
    String reads =
        """
        System.getProperty("shop.vat"), all.get("shop.vat"), all.getProperty("shop.mask"),
        all.stringPropertyNames().containsAll(java.util.List.of("shop.mask", "java.home"))
        """;

    assertThat(run(SHOP, "var all = System.getProperties(); " + change, reads))
        .isEqualTo(List.of("7", "7", "0x10", true));
    assertThat(shopPropertiesOfJvm()).isEqualTo(Map.of("shop.vat", "7"));
  }

  @Test
  void buildReplacesAndRestoresAllProperties() throws Exception {
    String statements =
        """
        var before = System.getProperties();
        var changed = new java.util.Properties(before);
        changed.setProperty("shop.vat", "7");
        System.setProperties(changed);
        String replaced = System.getProperty("shop.vat") + System.getProperty("shop.mask");
        System.setProperties(before);
        """;

    assertThat(run(SHOP, statements, "replaced, System.getProperty(\"shop.vat\")"))
        .isEqualTo(List.of("70x10", "19"));
    assertThat(shopPropertiesOfJvm()).isEmpty();
  }

  /** The JDK's own selector, with the same properties in the JVM, is the reference. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "http.proxyHost=a.invalid",
        "https.proxyHost=a.invalid https.proxyPort=3128 http.nonProxyHosts=*.Shop.invalid|db*",
        "http.proxyHost=a.invalid proxyPort=81 http.nonProxyHosts=",
        "proxyHost=a.invalid ftp.proxyHost=b.invalid ftp.proxyPort=x ftp.nonProxyHosts=*",
        "socksProxyHost=a.invalid http.proxyHost= http.proxyPort=81 socksNonProxyHosts=db_1"
      })
  void passedProxyIsSelectedAsByTheJdkAndOnlyForItsProgram(String options) throws Exception {
    var passed = new HashMap<String, String>();
    Stream.of(options.split(" ", -1))
        .forEach(each -> passed.put(each.split("=", 2)[0], each.split("=", 2)[1]));
    String statements =
        """
        java.util.function.Supplier<String> proxies = () -> {
          var all = new StringBuilder();
          for (String scheme : "http HTTPS ftp socket other".split(" "))
            for (String host : "site.invalid www.shop.invalid db_1 localhost [::1]".split(" "))
              all.append(java.net.ProxySelector.getDefault()
                  .select(java.net.URI.create(scheme + "://" + host + ":99")));
          return all.toString();
        };
        """;
    String reads =
        "proxies.get(), java.util.concurrent.CompletableFuture.supplyAsync(proxies).join()";
    Object without = run(ProgramEnvironment.EMPTY, statements, reads);

    Object selected = run(new ProgramEnvironment(Map.of(), passed), statements, reads);

    assertThat(run(SHOP, statements, reads)).isEqualTo(without).isNotEqualTo(selected);
    System.getProperties().putAll(passed);
    assertThat(selected).isEqualTo(run(ProgramEnvironment.EMPTY, statements, reads));
  }

  private static Optional<String> refusalOf(String name, String value) {
    return new BuildEnvironment(new ProgramEnvironment(Map.of(), Map.of(name, value))).refusal();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "javax.net.ssl.trustStorePassword",
        "java.io.tmpdir",
        "user.language",
        "jdk.xml.a"
      })
  void propertyThatTheJdkWouldIgnoreIsRefusedWithoutItsValue(String name) {
    assertThat(refusalOf(name, "secret").orElseThrow())
        .contains("-D" + name, "--isolate", "up --jvm-option")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http.port",
        "https.proxyHost",
        "user.name",
        "javax.persistence.jdbc.url",
        "javax.net.debug",
        "java.awt.headless",
        "java.net.preferIPv4Stack",
        "java.util.logging.config.file",
        "com.sun.management.jmxremote.port",
        "stdout.encoding"
      })
  void propertyForALibraryOrForTheOwnJvmOfTheProgramIsAccepted(String name) {
    assertThat(refusalOf(name, "other")).isEmpty();
  }

  @Test
  void valueThatTheWorkerHasIsAcceptedInAnySpelling() {
    assertThat(refusalOf("java.io.tmpdir", System.getProperty("java.io.tmpdir") + "/")).isEmpty();
    assertThat(refusalOf("user.timezone", ZoneId.systemDefault().getId())).isEmpty();
    assertThat(refusalOf("file.encoding", "utf8")).isEmpty();
    assertThat(refusalOf("user.timezone", "GMT+01:23")).isPresent();
  }

  @Test
  void typesafeConfigHidesVariablesAndTakesOverridesFromThem() throws Exception {
    var passed =
        new ProgramEnvironment(
            Map.of("SHOP_TOKEN", "secret", "CONFIG_FORCE_shop_max__size___kb", "9"),
            Map.of("config.override_with_env_vars", "true"));
    String statements =
        """
        var hiding = com.typesafe.config.ConfigRenderOptions.concise().setShowEnvVariableValues(false);
        var text = com.typesafe.config.ConfigFactory.parseString("a = ${SHOP_TOKEN}");
        """;
    String reads =
        """
        text.resolve().root().render(hiding),
        com.typesafe.config.ConfigFactory.systemEnvironment().getValue("SHOP_TOKEN").render(hiding),
        com.typesafe.config.ConfigFactory.load(text).getInt("shop.max-size_kb")
        """;

    assertThat(run(passed, statements, reads))
        .isEqualTo(List.of("{\"a\":\"<env variable>\"}", "\"<env variable>\"", 9));
  }

  @Test
  void typesafeConfigUsesTheValuesOfTheProgram() throws Exception {
    String statements =
        """
        ClassLoader own = getClass().getClassLoader();
        var loaded = ConfigFactory.load(own);
        boolean isCached = loaded == ConfigFactory.load(own);
        var text = ConfigFactory.parseString("a = ${?SHOP_REGION}");
        System.setProperty("config.resource", "sale.conf");
        ConfigFactory.invalidateCaches();
        """;
    String reads =
        """
        loaded.getInt("shop.rate"), loaded.getString("shop.region"), isCached,
        loaded.getString("java.version"), ConfigFactory.load(own).getInt("shop.rate"),
        ConfigFactory.load(own, "sale").getInt("shop.vat"), ConfigFactory.load(text).getString("a"),
        text.resolve().getString("a"),
        text.resolve(com.typesafe.config.ConfigResolveOptions.noSystem()).hasPath("a"),
        ConfigFactory.systemEnvironment().getString("SHOP_REGION"),
        java.util.stream.Stream.generate(ConfigFactory::systemProperties).findFirst().get().getInt("shop.vat")
        """;
    String factory = ConfigFactory.class.getName();
    String version = System.getProperty("java.version");

    assertThat(
            run(
                SHOP,
                statements.replace("ConfigFactory", factory),
                reads.replace("ConfigFactory", factory)))
        .isEqualTo(List.of(19, "eu", true, version, 5, 19, "eu", "eu", false, "eu", 19));
  }

  @Test
  @Tag("cluster")
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void subprocessInheritsTheVariablesUnlessItsStarterChoosesOthers() throws Exception {
    String statements =
        """
        class Child {
          static String read(Process child) throws Exception {
            return child.inputReader().readLine() + child.waitFor();
          }
        }
        String[] echo = {"/bin/sh", "-c", "echo $SHOP_REGION"};
        var cleared = new ProcessBuilder(echo);
        cleared.environment().clear();
        """;
    String reads =
        """
        Child.read(new ProcessBuilder(echo).start()),
        Child.read(java.util.Optional.of(java.util.List.of(echo)).map(ProcessBuilder::new).get().start()),
        Child.read(Runtime.getRuntime().exec(echo)),
        Child.read(Runtime.getRuntime().exec("printenv SHOP_REGION")),
        Child.read(Runtime.getRuntime().exec(echo, new String[] {"SHOP_REGION=us"})),
        Child.read(cleared.start())
        """;

    assertThat(run(SHOP, statements, reads))
        .isEqualTo(List.of("eu0", "eu0", "eu0", "eu0", "us0", "0"));
  }
}
