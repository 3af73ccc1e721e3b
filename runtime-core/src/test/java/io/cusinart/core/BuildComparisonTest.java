package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.code.BuildServer;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests workers that have a build of their own, and clients whose build cannot be shipped. */
@Tag("cluster")
@Timeout(180)
@Tag("slow")
@Tag("client")
final class BuildComparisonTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Extensions SHIPPING = TestBuild.withCode("shipping = on");

  @RegisterExtension final LogRecorder log = new LogRecorder(BuildServer.class.getName());

  @RegisterExtension
  final LogRecorder workerLog = new LogRecorder("io.cusinart.core.code.PeerBuilds");

  private static Cusinart startWorker(TestBuild build, NodeSettings settings, Extensions extensions)
      throws Exception {
    return build.asProgram(() -> Cusinart.start(settings.withName("worker"), extensions));
  }

  private static Object run(Cusinart client, TestBuild build) {
    return client.engine().submit(build.useOn(client), 0).join();
  }

  @Test
  void withoutShippingTheWorkersBuildRunsAndTheClientWarnsOnce(@TempDir Path directory)
      throws Exception {
    TestBuild old = TestBuild.compile(directory, 1);
    TestBuild edited = TestBuild.compile(directory, 2);

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), Extensions.NONE);
        Cusinart client = old.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      assertThat(run(client, TestBuild.compile(directory, 1))).isEqualTo(1);
      assertThat(log.lines()).isEmpty();

      assertThat(run(client, edited)).isEqualTo(1);
      await().atMost(PATIENCE).until(() -> !log.lines().isEmpty());
      assertThat(run(client, TestBuild.compile(directory, 3))).isEqualTo(1);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("[app.*]", "" + old.classes(), "" + edited.classes(), "cusinart.code.shipping");
    }
  }

  /** Returns the build in a class loader whose files cannot be listed. */
  private static TestBuild opaque(TestBuild build) {
    return new TestBuild(
        build.classes(),
        new ClassLoader(TestBuild.class.getClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            try {
              byte[] bytes =
                  Files.readAllBytes(build.classes().resolve(name.replace('.', '/') + ".class"));
              return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException missing) {
              throw new ClassNotFoundException(name, missing);
            }
          }
        });
  }

  /** Returns the build as the class path of a source file. */
  private static TestBuild belowSourceFile(TestBuild build) {
    return new TestBuild(build.classes(), new ClassLoader(build.loader()) {});
  }

  @Test
  void aWorkerWithTheSameFilesRunsABuildThatCannotBeRead(@TempDir Path directory) throws Exception {
    TestBuild build = opaque(TestBuild.compile(directory, 1));
    try (Cusinart worker = startWorker(build, NodeSettings.defaults(), SHIPPING);
        Cusinart client = build.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      assertThat(client.engine().submit(build.computation(), 0).join()).isEqualTo(1);
    }
  }

  @Test
  void onlyClassesThatCannotBeReadAreRefusedWithShipping(@TempDir Path directory) throws Exception {
    TestBuild old = TestBuild.compile(directory, 1);
    TestBuild edited = opaque(TestBuild.compile(directory, 2));

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), SHIPPING);
        Cusinart client = old.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      assertThatThrownBy(() -> run(client, edited))
          .hasMessageContainingAll("is not shipped", "does not load from plain jars");
      assertThat(client.services().objects().encode(edited.computation())).isNotEmpty();

      assertThat(run(client, belowSourceFile(old))).isEqualTo(1);
      assertThatThrownBy(
              () -> client.engine().submit(old.computation(), List.of(edited.computation())).join())
          .hasMessageContaining("class app.App is not shipped");
      assertThat(run(client, belowSourceFile(TestBuild.compile(directory, 3)))).isEqualTo(3);
      assertThat(log.lines()).isEmpty();
    }
  }

  @Test
  void aBuildThatCannotBeReadIsReportedWithoutShipping(@TempDir Path directory) throws Exception {
    TestBuild old = TestBuild.compile(directory, 1);

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), Extensions.NONE);
        Cusinart client = old.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      assertThat(run(client, opaque(old))).isEqualTo(1);
      await().atMost(PATIENCE).until(() -> !log.lines().isEmpty());
      assertThat(log.lines()).singleElement().asString().contains("does not load from plain jars");
    }
  }

  @Test
  void aClassForALaterJavaIsRejectedWithBothVersions(@TempDir Path directory) throws Exception {
    TestBuild old = TestBuild.compile(directory, 1);
    TestBuild newer = TestBuild.compile(directory, 2);
    var _ = newer.computation();
    Path loaded = newer.classes().resolve("app/App.class");
    byte[] classFile = Files.readAllBytes(loaded);
    classFile[7]++;
    Files.write(loaded, classFile);
    int java = Runtime.version().feature();

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), SHIPPING);
        Cusinart client = old.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      String expected =
          "class app.App is compiled for Java %s, but this node runs Java %s; compile it with --release"
              .formatted(java + 1, java);
      assertThatThrownBy(() -> run(client, newer)).hasMessageContaining(expected);
      assertThatThrownBy(() -> client.engine().mapAll(newer.computation(), List.of(1, 2, 3)))
          .hasMessageContaining(expected);
    }
  }

  @Test
  void workersWithDifferentBuildsWarnAboutEachOther(@TempDir Path directory) throws Exception {
    TestBuild old = TestBuild.compile(directory, 1);
    TestBuild edited = TestBuild.compile(directory, 2);

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), Extensions.NONE)) {
      NodeSettings seeded =
          NodeSettings.defaults().withName("edited").withSeeds(List.of(worker.self().address()));
      try (Cusinart _ = edited.asProgram(() -> Cusinart.start(seeded))) {
        await().atMost(PATIENCE).until(() -> workerLog.lines().size() >= 2);
      }
    }

    assertThat(workerLog.lines())
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("[edited", "[app.*]", "" + old.classes()),
            line -> assertThat(line).contains("[worker", "[app.*]", "" + edited.classes()));
  }

  @Test
  void withTlsOnlyTheRoleDeployShipsCode(@TempDir Path directory) throws Exception {
    var authority = TestAuthority.create("shipping");
    NodeSettings secure =
        NodeSettings.defaults().withTls("" + authority.node(directory.resolve("worker"), "worker"));
    TestBuild old = TestBuild.compile(directory, 1);
    TestBuild edited = TestBuild.compile(directory, 2);

    try (Cusinart worker = startWorker(old, secure, SHIPPING)) {
      NodeSettings seeded = NodeSettings.defaults().withSeeds(List.of(worker.self().address()));
      NodeSettings plain = seeded.withTls("" + authority.node(directory.resolve("plain"), "plain"));
      try (Cusinart client = old.asProgram(() -> Cusinart.connect(plain))) {
        assertThat(client.self().id().value()).isEqualTo("plain");
        assertThat(run(client, TestBuild.compile(directory, 1))).isEqualTo(1);
        assertThatThrownBy(() -> run(client, edited)).hasMessageContaining("lacks the role deploy");
      }
      Path certificate =
          authority.write(
              directory.resolve("dev"),
              authority.issue(TestAuthority.Order.ofSubject("CN=dev,OU=node,OU=deploy")));
      try (Cusinart client =
          edited.asProgram(() -> Cusinart.connect(seeded.withTls("" + certificate)))) {
        assertThat(run(client, edited)).isEqualTo(2);
      }
    }
  }

  @Test
  void theTypesOfAServiceAreThoseOfTheWorker(@TempDir Path directory) throws Exception {
    String source = "return task.service(Item.class).value() + Helper.version();";
    TestBuild old = TestBuild.compile(directory, 1, source);

    try (Cusinart worker = startWorker(old, NodeSettings.defaults(), SHIPPING);
        Cusinart client = old.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      provide(worker, old.loader().loadClass("app.App$Item"));

      assertThat(run(client, TestBuild.compile(directory, 2, source))).isEqualTo(42);
    }
  }

  private static <T> void provide(Cusinart worker, Class<T> type)
      throws ReflectiveOperationException {
    var _ = worker.services().provide(type, type.getConstructor(int.class).newInstance(40));
  }
}
