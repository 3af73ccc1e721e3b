package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plugins on real nodes, found by a class loader as those of {@code --lib} are. */
@Tag("cluster")
@Timeout(120)
final class NodePluginsTest {

  record Pool(String node, int port) {}

  record Index() {}

  record Model() {}

  /** A service that must be enabled, and has a port. */
  public static final class PoolPlugin implements NodePlugin {

    @Override
    public Optional<String> name() {
      return Optional.of("pool");
    }

    @Override
    public Set<Class<?>> provides() {
      return Set.of(Pool.class);
    }

    @Override
    public void start(KernelServices node) {
      String name = node.membership().now().self().id().value();
      var _ = node.provide(Pool.class, new Pool(name, node.config().getInt("cusinart.pool.port")));
      var _ = node.addKeyOwners("pool", _ -> Optional.of(new NodeId("local-2")));
    }
  }

  /** A service that starts on demand. */
  public static final class IndexPlugin implements NodePlugin {

    @Override
    public Optional<String> name() {
      return Optional.of("index");
    }

    @Override
    public Set<Class<?>> provides() {
      return Set.of(Index.class);
    }

    @Override
    public boolean startsOnDemand() {
      return true;
    }

    @Override
    public void start(KernelServices node) {
      var _ = node.provide(Index.class, new Index());
    }
  }

  /** A plugin that declares nothing, and needs another one. */
  public static final class ModelPlugin implements NodePlugin {

    @Override
    public void start(KernelServices node) {
      var _ = node.service(Index.class);
      var _ = node.provide(Model.class, new Model());
    }
  }

  record Use(String type) implements DistributedComputation<String, String> {

    @Override
    public String execute(String input, TaskContext task) throws ClassNotFoundException {
      return String.valueOf(task.service(Class.forName(type)));
    }
  }

  @TempDir private Path directory;
  private final ClassLoader original = Thread.currentThread().getContextClassLoader();

  @BeforeEach
  void addPlugins() throws IOException {
    Path lib = directory.resolve("lib");
    Files.write(
        Files.createDirectories(lib.resolve("META-INF/services"))
            .resolve(NodePlugin.class.getName()),
        Stream.of(PoolPlugin.class, IndexPlugin.class, ModelPlugin.class)
            .map(Class::getName)
            .toList());
    Files.writeString(lib.resolve("reference.conf"), "cusinart.pool.port = 7000");
    Thread.currentThread()
        .setContextClassLoader(new URLClassLoader(new URL[] {lib.toUri().toURL()}, original));
  }

  @AfterEach
  void removePlugins() {
    Thread.currentThread().setContextClassLoader(original);
  }

  private static String use(Cusinart node, Class<?> type) {
    return node.engine()
        .submit(new Use(type.getName()), "", each -> each.withTarget(Target.node(node.self().id())))
        .join();
  }

  private static void awaitService(Cusinart node, Class<?> type) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> node.services().findService(type).isPresent());
  }

  @Test
  void localClusterStartsEachPluginOnAllNodesWhenItIsFirstUsed() {
    try (var cluster = Cusinart.local(2)) {
      Cusinart first = cluster.nodes().getFirst();
      assertThat(first.services().findService(Pool.class)).isEmpty();

      assertThat(use(first, Pool.class)).isEqualTo("Pool[node=local-1, port=0]");
      assertThat(use(first, Model.class)).isEqualTo("Model[]");
      awaitService(cluster.nodes().getLast(), Pool.class);
      awaitService(cluster.nodes().getLast(), Model.class);

      DistributedComputation<String, String> where = (_, task) -> task.node().value();
      Options named = Options.DEFAULT.withTarget(Target.ownerOf("pool", "key"));
      assertThat(first.engine().submit(where, "", named).join()).isEqualTo("local-2");
      assertThatThrownBy(
              () -> first.engine().submit(where, "", named.withTarget(Target.ownerOf("key"))))
          .hasMessageContaining("needs KeyOwners");
      assertThatThrownBy(
              () -> first.engine().submit(where, "", named.withTarget(Target.ownerOf("kv", "key"))))
          .hasMessageContaining("the service [kv], which is not open");
    }
  }

  @Test
  void serviceThatWasStartedOnDemandStartsOnAJoiningNodeAndAfterARestart() {
    NodeSettings settings =
        NodeSettings.defaults().withName("a").withData(directory.resolve("a").toString());
    try (var node = Cusinart.start(settings)) {
      assertThatThrownBy(() -> use(node, Pool.class))
          .hasMessageContaining("add \"pool\" to cusinart.node.services");
      assertThatThrownBy(() -> use(node, Model.class))
          .hasMessageContaining("provide it in a NodePlugin");
      assertThat(use(node, Index.class)).isEqualTo("Index[]");

      List<String> seeds = List.of(node.self().address());
      try (var other = Cusinart.start(NodeSettings.defaults().withName("b").withSeeds(seeds))) {
        awaitService(other, Index.class);
      }
    }
    try (var node = Cusinart.start(settings, Extensions.NONE.withServices("pool"))) {
      assertThat(node.services().findService(Index.class)).isPresent();
      assertThat(node.services().findService(Pool.class)).contains(new Pool("a", 7_000));
    }
  }

  @Test
  void nodeWhoseServiceDoesNotExistIsClosedAgain() {
    NodeSettings settings = NodeSettings.defaults().withData(directory.resolve("a").toString());

    assertThatThrownBy(() -> Cusinart.start(settings, Extensions.NONE.withServices("pol")))
        .hasMessageContaining("there is no service [pol]; choose from [index, pool]");
    DataDirectory.open(directory.resolve("a"), settings.cluster(), settings.name()).close();
  }

  @Test
  void settingsOfAPluginAreCheckedLikeThoseOfTheKernel() {
    assertThat(ClusterToml.parse("f", "pool.port = 1").of(all -> all).getInt("cusinart.pool.port"))
        .isOne();
    assertThatThrownBy(() -> ClusterToml.parse("f", "pool.prot = 1").alone())
        .hasMessageContaining("f:1: pool.prot is not a setting; did you mean pool.port?");
    assertThatThrownBy(() -> ClusterToml.parse("f", "pool.port = 'x'").alone())
        .hasMessageContaining("f:1: pool.port must be a whole number");
  }
}
