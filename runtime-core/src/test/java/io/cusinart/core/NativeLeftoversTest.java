package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.code.BuildRemains;
import io.cusinart.core.node.programs.WorkerSupport;
import io.cusinart.core.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Programs load a copy of a library of the JDK, which is padded to a size as a sparse file. */
@Tag("cluster")
@Tag("slow")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
final class NativeLeftoversTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String UNPACK =
      """
      var file = java.io.File.createTempFile("libpadded", ".so");
      try (var out = new java.io.RandomAccessFile(file, "rw")) {
        out.write(java.nio.file.Files.readAllBytes(
            java.nio.file.Path.of(System.getProperty("sun.boot.library.path"), "libsyslookup.so")));
        out.setLength((Integer) input << 20);
      }
      """;

  private static final String LOAD = "System.load(file.getPath());";

  private static final String START_CLEANER =
      """
      Thread.ofPlatform().daemon().name("padded-cleaner").start(() -> {
        while (!Thread.interrupted()) java.util.concurrent.locks.LockSupport.park();
      });
      """;

  private final Cusinart worker =
      Cusinart.start(NodeSettings.defaults(), TestBuild.withCode("shipping = on"));
  private final BuildRemains remains =
      worker.services().service(WorkerSupport.class).builds().remains();

  @AfterEach
  void stop() {
    remains.threads().stream()
        .filter(BuildRemains.KeptThread::ofLibrary)
        .forEach(each -> each.thread().interrupt());
    worker.close();
  }

  @Test
  void aLibraryAndItsThreadAreNamedWithoutBlame(@TempDir Path directory) throws Exception {
    TestBuild build = compile(directory, LOAD + "file.delete();" + START_CLEANER);

    run(build, 40);
    awaitIssue("leftovers: .* 40 MiB of libpadded\\*.so .* 1 of their threads .* is normal.*");
    assertThat(issues()).noneMatch(each -> each.contains("fix the program"));

    run(build, 220);
    awaitIssue("native-libraries: .* 260 MiB of libpadded.*");
  }

  @Test
  void aLibraryThatCanBeUnloadedNeedsNoRestart(@TempDir Path directory) throws Exception {
    run(compile(directory, LOAD), 260);

    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> remains.libraries().inspect().isEmpty());
    await().atMost(PATIENCE).until(() -> issues().noneMatch(each -> each.contains("libpadded")));
  }

  @Test
  void aLibraryOfTheForeignFunctionApiIsFound(@TempDir Path directory) throws Exception {
    String lookUp =
        "java.lang.foreign.SymbolLookup.libraryLookup(file.toPath(), java.lang.foreign.Arena.global());";
    run(compile(directory, lookUp), 260);

    awaitIssue("native-libraries: .* 260 MiB of libpadded.*");
  }

  @Test
  void aConnectedProgramPostponesRestartsOnceItHasSentATask(@TempDir Path directory)
      throws Exception {
    TestBuild build = TestBuild.compile(directory, 0);
    try (Cusinart program = build.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      await()
          .atMost(PATIENCE)
          .until(() -> !remains.residentPrograms().isEmpty() && !remains.hasBuildInUse());

      program.engine().submit(build.computation(), 0).join();
      await().atMost(PATIENCE).during(Duration.ofSeconds(6)).until(remains::hasBuildInUse);
    }
  }

  private static TestBuild compile(Path directory, String use) throws IOException {
    return TestBuild.compile(directory, 0, UNPACK + use + "return 0;");
  }

  private void run(TestBuild build, int mebibytes) throws Exception {
    long unloaded = remains.unloadCount();
    try (Cusinart program = build.asProgram(() -> Cusinart.connect(worker.self().address()))) {
      program.engine().submit(build.computation(), mebibytes).join();
      assertThat(remains.hasBuildInUse()).isTrue();
    }
    await().atMost(PATIENCE).until(() -> remains.unloadCount() > unloaded);
    assertThat(remains.hasBuildInUse()).isFalse();
  }

  private void awaitIssue(String regex) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(issues()).anyMatch(each -> each.matches(regex)));
  }

  private Stream<String> issues() {
    return worker.healthIssues().stream().map(each -> each.check() + ": " + each.text());
  }
}
