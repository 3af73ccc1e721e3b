package io.cusinart.benchmarks.peers;

import io.cusinart.benchmarks.harness.BenchmarkSuite;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A measured system: a column of the results. */
public enum BenchmarkedSystem {
  /** This project, in this build. */
  CUSINART("Cusinart", List.of()),
  /** This project as a library under plain {@code java}, whose driver is a member too. */
  EMBEDDED("Cusinart, embedded", List.of()),
  /** The community edition. */
  HAZELCAST(
      "Hazelcast",
      List.of(
          // Hazelcast runs callbacks in the common pool, which has only one thread on a machine
          // with two cores.
          "-Djava.util.concurrent.ForkJoinPool.common.parallelism=4",
          "--add-modules=java.se",
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.management/sun.management=ALL-UNNAMED",
          "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED")),
  /** The community edition. */
  COHERENCE("Coherence", List.of()),
  /** Infinispan, embedded in each member's JVM. */
  INFINISPAN(
      "Infinispan",
      List.of(
          // The CPU time of virtual threads cannot be measured, and task bodies need it.
          "-Dorg.infinispan.threads.virtual=false")),
  /** Version 2, with the arguments of its own start scripts. */
  IGNITE(
      "Ignite",
      List.of(
          "-DIGNITE_UPDATE_NOTIFIER=false",
          "-DIGNITE_LOCAL_HOST=127.0.0.1",
          "-DIGNITE_QUIET=true",
          "-DIGNITE_NO_ASCII=true",
          "--add-opens=java.base/jdk.internal.access=ALL-UNNAMED",
          "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-opens=java.base/sun.util.calendar=ALL-UNNAMED",
          "--add-opens=java.management/com.sun.jmx.mbeanserver=ALL-UNNAMED",
          "--add-opens=jdk.internal.jvmstat/sun.jvmstat.monitor=ALL-UNNAMED",
          "--add-opens=java.base/sun.reflect.generics.reflectiveObjects=ALL-UNNAMED",
          "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
          "--add-opens=java.base/java.io=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/java.net=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.locks=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.lang.invoke=ALL-UNNAMED",
          "--add-opens=java.base/java.math=ALL-UNNAMED",
          "--add-opens=java.base/java.time=ALL-UNNAMED",
          "--add-opens=java.sql/java.sql=ALL-UNNAMED")),
  /** Plain actors, without a task runtime. */
  PEKKO("raw Pekko", List.of()),
  /** Another build of this project. */
  OTHER_BUILD("other build", List.of()),
  /** A second copy of {@link #CUSINART}, which differs from it only by the error of measurement. */
  CONTROL("control", List.of());

  /** The heap and the collector of all JVMs, unless a benchmark measures the defaults. */
  static final List<String> MEMORY_ARGS = List.of("-Xmx512m", "-XX:+UseSerialGC");

  /** Arguments of all JVMs. */
  static final List<String> JVM_ARGS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Djava.net.preferIPv4Stack=true",
          "-Duser.language=en");

  private final String title;

  /**
   * The arguments, separated by spaces. A list is avoided because the fields of enums should be
   * immutable.
   */
  private final String moreJvmArgs;

  BenchmarkedSystem(String title, List<String> moreJvmArgs) {
    this.title = title;
    this.moreJvmArgs = String.join(" ", moreJvmArgs);
  }

  /** Returns the heading of the column. */
  public String title() {
    return title;
  }

  /** Returns the arguments of its JVMs in addition to {@link #JVM_ARGS}. */
  List<String> moreJvmArgs() {
    return moreJvmArgs.isEmpty() ? List.of() : List.of(moreJvmArgs.split(" ", -1));
  }

  /** Returns all arguments of its JVMs. */
  public List<String> jvmArgs() {
    return Stream.of(MEMORY_ARGS, JVM_ARGS, moreJvmArgs()).flatMap(List::stream).toList();
  }

  /** Returns its name on the command line, which is also that of its module. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the systems that take part in a suite. */
  public static List<BenchmarkedSystem> of(BenchmarkSuite suite) {
    return switch (suite) {
      case TASKS -> List.copyOf(EnumSet.range(CUSINART, PEKKO));
      case STATE -> List.of(CUSINART, HAZELCAST, INFINISPAN, IGNITE, PEKKO);
      case TASK_COST, STATE_CLIENTS -> List.of(CUSINART, HAZELCAST);
      case STATE_GROWTH -> List.of(CUSINART);
      case JOBS, GRANULARITY -> List.of(CUSINART, HAZELCAST, IGNITE);
    };
  }

  /** Returns true for all systems but this project. */
  boolean isPeer() {
    return !EnumSet.of(CUSINART, EMBEDDED, OTHER_BUILD, CONTROL).contains(this);
  }

  /** Returns its class path; for this project, that of this JVM. */
  public String classPath(Path home) {
    if (!isPeer()) {
      return System.getProperty("java.class.path", "");
    }
    Path target = home.resolve("benchmarks/peers").resolve(word()).resolve("target");
    return target.resolve("peer.jar") + File.pathSeparator + target.resolve("lib") + "/*";
  }

  /**
   * Parses a comma-separated list; returns the systems in the order of the table.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  public static List<BenchmarkedSystem> parse(BenchmarkSuite suite, String list) {
    return parse(of(suite), list);
  }

  /**
   * Parses a comma-separated list; returns the systems in the order of {@code all}.
   *
   * @throws IllegalArgumentException if a name is not that of one of {@code all}
   */
  public static List<BenchmarkedSystem> parse(List<BenchmarkedSystem> all, String list) {
    List<String> wanted = Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    for (String word : wanted) {
      if (all.stream().noneMatch(each -> each.word().equals(word))) {
        throw new IllegalArgumentException(
            "--only must be of %s, with commas between, but has [%s]"
                .formatted(
                    all.stream().map(BenchmarkedSystem::word).collect(Collectors.joining(", ")),
                    word));
      }
    }
    return all.stream().filter(each -> wanted.contains(each.word())).toList();
  }
}
