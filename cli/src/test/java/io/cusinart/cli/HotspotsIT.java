package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The profiler with a worker in another process. */
final class HotspotsIT {
  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      static long matches(int count) {
        long found = 0;
        for (int i = 0; i < count; i++) {
          found += Pattern.matches("(?:[a-z]+[.])+org", "example.org") ? 1 : 0;
        }
        return found;
      }

      void main() {
        var engine = Cusinart.connect().engine();
        engine.mapAll((Integer count, TaskContext _) -> matches(count), List.of(1, 2_000_000));
        System.exit(7);
      }
      """;

  /** Each part spends its time in the JDK's native zlib, below a line of its own. */
  private static final String PARTS =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import java.lang.foreign.*;

      static int compress(Consumer<Deflater> step) {
        byte[] text = new byte[1 << 20];
        new Random(1).nextBytes(text);
        for (int i = 0; i < 40; i++) {
          try (var deflater = new Deflater(9)) {
            deflater.setInput(text);
            step.accept(deflater);
          }
        }
        return 0;
      }

      static int inActor() {
        return compress(deflater -> deflater.deflate(new byte[2 << 20]));
      }

      static int inChild() {
        return compress(deflater -> deflater.deflate(new byte[2 << 20]));
      }

      static int beforeCrash() throws Exception {
        compress(deflater -> deflater.deflate(new byte[2 << 20]));
        // The present copy and the next one may lack the work.
        awaitCopy().delete();
        awaitCopy().delete();
        awaitCopy();
        return MemorySegment.NULL.reinterpret(4).get(ValueLayout.JAVA_INT, 0);
      }

      static File awaitCopy() throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        while (System.nanoTime() - endNanos < 0) {
          for (File folder : new File(System.getProperty("java.io.tmpdir")).listFiles()) {
            var copy = new File(folder, ProcessHandle.current().pid() + ".partial");
            if (copy.exists()) {
              return copy;
            }
          }
          Thread.sleep(100);
        }
        throw new IllegalStateException("the child has written no copy of its recording");
      }

      void main() {
        try (var cluster = Cusinart.connect();
            var actor = cluster.engine().spawn(_ -> new Object())) {
          var engine = cluster.engine();
          actor.call(_ -> inActor());
          try {
            engine.submit(
                DistributedComputation.isolated((Integer _, TaskContext _) -> beforeCrash()), 0).join();
          } catch (RuntimeException expected) {
            IO.println(expected);
          }
          engine.submit(
              DistributedComputation.isolated((Integer _, TaskContext _) -> inChild()), 0).join();
        }
      }
      """;

  private final ProcessGroup group = ProcessGroup.open();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    group.close();
  }

  private JavaProcess start(List<String> jvm, String... arguments) {
    return group.start(
        JavaCommand.of(Main.class)
            .quickJvm()
            .plusJvmArgs(jvm)
            .withDirectory(directory)
            .withArgs(List.of(arguments)));
  }

  private String startWorker(List<String> jvm) {
    String port = "" + FreePorts.pick(1).getFirst();
    start(jvm, "node", "--name", "a", "--port", port)
        .awaitLine(line -> line.contains(" is up"), "the worker", UpProcess.TIMEOUT);
    return "127.0.0.1:" + port;
  }

  @Test
  void aProgramThatExitsGetsItsHottestLineAndItsSlowestInputs() throws IOException {
    String at = startWorker(List.of("-Dcusinart.code.shipping=on"));
    Files.writeString(directory.resolve("App.java"), APP);

    JavaProcess program = start(List.of(), "submit", "--hotspots", "--at", at, "App.java");

    assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isEqualTo(7);
    assertThat(String.join("\n", program.lines()))
        .containsSubsequence("hottest lines", "%  App.matches:7", "flame graph: ", "slowest");
  }

  @Test
  @Tag("long")
  void nativeCodeCountsInAnActorAndInChildrenThatStartCrashAndEnd() throws IOException {
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    String at =
        startWorker(List.of("-Dcusinart.code.shipping=on", "-Djava.io.tmpdir=" + temporary));
    Files.writeString(directory.resolve("App.java"), PARTS);

    JavaProcess program = start(List.of(), "submit", "--hotspots", "--at", at, "App.java");

    assertThat(program.awaitExit(Duration.ofMinutes(5))).as("%s", program.lines()).isZero();
    assertThat(String.join("\n", program.lines()))
        .contains("%  App.lambda$inActor$", "%  App.lambda$inChild$", "%  App.lambda$beforeCrash$")
        .contains("in 2 child JVMs", "some samples of 1 child JVM are missing");
  }

  @Test
  void aRuntimeWithoutTheRecorderStartsAndSaysWhatItLacks() {
    List<String> limited =
        List.of("--limit-modules=java.se,jdk.management,jdk.net,jdk.unsupported");
    String at = startWorker(limited);

    CliResult result = CliResult.of("hotspots", "--at", at, "--out", "" + directory);
    JavaProcess command = start(limited, "hotspots", "--at", at);

    assertThat(result.status()).isOne();
    assertThat(result.err()).contains("a is left out: its Java runtime lacks the module jdk.jfr");
    assertThat(command.awaitExit(UpProcess.TIMEOUT)).isOne();
    assertThat(command.lines()).singleElement().asString().contains("this command's Java runtime");
  }
}
