package io.cusinart.benchmarks;

import io.cusinart.benchmarks.code.CodeMeasurement;
import io.cusinart.benchmarks.code.KernelMeasurement;
import io.cusinart.benchmarks.measure.OtherBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures code shipping and {@code cusinart submit}. */
@Command(
    name = "code",
    mixinStandardHelpOptions = true,
    description =
        "Measures the time that a changed jar adds, class loaders that remain after reloads, and `cusinart submit`.")
final class CodeCommand implements Callable<Integer> {
  private static final List<String> JVM_ARGS =
      List.of(
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  @Option(
      names = "--reloads",
      defaultValue = "500",
      description = "Number of builds, 1 to 10000. Default: ${DEFAULT-VALUE}.")
  private int reloads;

  @Option(names = "--kernels", description = "Measures only whole jobs of ordinary code.")
  private boolean kernelsOnly;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description =
          "Number of JVMs in which each system runs the jobs, 1 to 100. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(
      names = "--against",
      paramLabel = "DIR",
      description = "Also runs the jobs on the build of Cusinart in this unpacked archive.")
  private @Nullable Path against;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Arguments.checkRange("--reloads", reloads, 1, 10_000);
    Arguments.checkRange("--rounds", rounds, 1, 100);
    Optional<OtherBuild> other = Optional.ofNullable(against).map(OtherBuild::new);
    PrintWriter out = spec.commandLine().getOut();
    Machine.lines().forEach(out::println);
    Path launcher = Path.of(System.getProperty("bench.home", "."), "cusinart").toAbsolutePath();
    if (!kernelsOnly) {
      out.println("workers: 3; one client; all on this machine; each build is a jar of 100 KB");
      CodeMeasurement.run(reloads, launcher, JVM_ARGS, out::println);
    }
    KernelMeasurement.run(launcher.resolveSibling(""), other, rounds, out::println);
    return 0;
  }
}
