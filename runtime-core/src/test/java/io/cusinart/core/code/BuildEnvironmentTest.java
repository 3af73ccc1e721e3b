package io.cusinart.core.code;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.code.environment.WorkerProperties;
import io.cusinart.core.program.ProgramEnvironment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests which properties and variables the classes of a shipped build get from the JDK. */
@Tag("cluster")
final class BuildEnvironmentTest {

  private static final ProgramEnvironment SHOP =
      new ProgramEnvironment(
          Map.of("SHOP_REGION", "eu"),
          Map.of("shop.vat", "19", "shop.mask", "0x10", "shop.open", "TRUE"));

  private static final String[] FILES = {
    "application.conf=shop { vat = 0, region = none, region = ${?SHOP_REGION}, rate = ${shop.vat} }",
    "sale.conf=shop.rate = 5"
  };

  private final WorkerProperties worker = new WorkerProperties();
  private final Path directory;

  BuildEnvironmentTest(@TempDir Path directory) {
    this.directory = directory;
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
            new BuildEnvironment(passed, worker))) {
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
  void buildReadsBackItsChangesAndNoOtherSeesThem() throws Exception {
    String changes =
        """
        System.setProperty("shop.vat", "7"), Integer.getInteger("shop.vat"),
        System.clearProperty("shop.open"), System.getProperty("shop.open"),
        System.getProperties().put("shop.new", "a"), System.getProperty("shop.new"),
        System.clearProperty("java.home") != null, System.getProperty("java.home")
        """;

    assertThat(run(SHOP, "", changes))
        .isEqualTo(Arrays.<Object>asList("19", 7, "TRUE", null, null, "a", true, null));
    assertThat(run(SHOP, "", "System.getProperty(\"shop.vat\"), System.getProperty(\"shop.new\")"))
        .isEqualTo(Arrays.asList("19", null));
    assertThat(System.getProperties())
        .containsKey("java.home")
        .doesNotContainKeys("shop.vat", "shop.new");
  }

  @Test
  void buildReplacesAndRestoresAllItsProperties() throws Exception {
    String statements =
        """
        System.setProperties(new java.util.Properties());
        String replaced = System.getProperty("shop.vat", "gone");
        System.setProperties(null);
        """;

    assertThat(run(SHOP, statements, "replaced, System.getProperty(\"shop.vat\")"))
        .isEqualTo(List.of("gone", "19"));
  }

  @Test
  void propertiesThatDescribeTheWorkerKeepItsValues() throws Exception {
    var passed =
        new ProgramEnvironment(
            Map.of(), Map.of("user.dir", "/laptop", "java.vm.name", "other", "user.id", "7"));
    String reads =
        """
        System.getProperty("user.dir"), System.getProperty("java.vm.name"),
        System.getProperty("user.id")
        """;

    assertThat(run(passed, "", reads))
        .isEqualTo(
            List.of(System.getProperty("user.dir"), System.getProperty("java.vm.name"), "7"));
  }

  @Test
  void changeForTheJdkReachesTheJvmButNotTheClassesOfOtherBuilds() throws Exception {
    String name = "javax.shop.password";
    String read = "System.getProperty(\"%s\", \"none\")".formatted(name);
    try {
      assertThat(run(SHOP, "System.setProperty(\"%s\", \"a\");".formatted(name), read))
          .isEqualTo(List.of("a"));

      assertThat(System.getProperty(name)).isEqualTo("a");
      assertThat(run(SHOP, "", read)).isEqualTo(List.of("none"));
    } finally {
      System.clearProperty(name);
    }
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
