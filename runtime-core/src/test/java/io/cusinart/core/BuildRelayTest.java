package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers fetch the large files of a build from each other. */
@Tag("long")
@Timeout(120)
@Tag("client")
final class BuildRelayTest {

  private static final int SIZE = 2_500_000;

  @TempDir private Path directory;

  private TestBuild buildWithLibrary(Path jar, long seed) throws IOException {
    byte[] model = new byte[SIZE];
    new Random(seed).nextBytes(model);
    try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry("model.bin"));
      out.write(model);
    }
    String body = "return App.class.getResourceAsStream(\"/model.bin\").readAllBytes().length;";
    Path classes = TestBuild.compile(directory, 1, body).classes();
    return new TestBuild(
        classes,
        new BuildClassLoader(List.of(classes, jar), getClass().getClassLoader(), Set.of()));
  }

  private static Object runOn(
      String node, Cusinart client, DistributedComputation<Object, Object> task) {
    return client.engine().submit(task, 0, Options.DEFAULT.withTarget(Target.node(node))).join();
  }

  @Test
  void secondWorkerReadsFromTheFirstAndOtherwiseFromTheClient() throws Exception {
    try (var cluster =
            LocalCluster.start(2, NodeSettings.defaults(), TestBuild.withCode("shipping = on"));
        var client = Cusinart.connect(cluster.nodes().getFirst().self().address())) {
      Path jar = directory.resolve("relayed.jar");
      var relayed = buildWithLibrary(jar, 1).useOn(client);
      assertThat(runOn("local-1", client, relayed)).isEqualTo(SIZE);
      // The client can no longer send it.
      Files.delete(jar);
      assertThat(runOn("local-2", client, relayed)).isEqualTo(SIZE);

      var direct = buildWithLibrary(directory.resolve("direct.jar"), 2).useOn(client);
      assertThat(runOn("local-1", client, direct)).isEqualTo(SIZE);
      var first = cluster.nodes().getFirst().services().service(WorkerSupport.class);
      assertThat(first.builds().unloadIdle(Duration.ZERO)).isZero();
      assertThat(runOn("local-2", client, direct)).isEqualTo(SIZE);
    }
  }
}
