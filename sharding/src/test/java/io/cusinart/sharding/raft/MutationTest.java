package io.cusinart.sharding.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Puts well-known mistakes into a copy of the sources and expects the simulation to find each: a
 * simulation that finds nothing in them would prove nothing about the rest. Takes a minute.
 */
@Tag("long")
@Tag("required")
@Tag("pure")
final class MutationTest {

  private static final Path SOURCES = Path.of("src/main/java/io/cusinart/sharding/raft");
  private static final int MAX_SCHEDULES = 10_000;
  private static final int STEPS = 8_000;

  static Stream<Arguments> mistakesInReplies() {
    return Stream.of(
        Arguments.of(
            "a read joins a round that was sent before it",
            "Leader",
            "reads.add(round + 1,",
            "reads.add(round,"),
        Arguments.of(
            "entries are confirmed before they are durable",
            "Follower",
            "    host.sync(() -> {\n      if (state.currentTerm == term) {",
            "    host.sync(() -> {});\n    Runnable now = (() -> {\n      if (true) {"),
        Arguments.of(
            "a vote is granted before it is durable",
            "RaftMember",
            "    timer.syncVote(() -> {\n      if (state.currentTerm == request.term()) {",
            "    host.sync(() -> {});\n    Runnable now = (() -> {\n      if (true) {"),
        Arguments.of(
            "replies of earlier terms count",
            "RaftMember",
            "if (message.term() == state.currentTerm) {",
            "if (message.term() == state.currentTerm || message instanceof AppendReply) {"));
  }

  static Stream<Arguments> mistakesInDecisions() {
    return Stream.of(
        Arguments.of(
            "entries of earlier terms are committed by counting",
            "Leader",
            "|| log.termAt(index) != state.currentTerm",
            ""),
        Arguments.of(
            "reads do not wait for an entry of the leader's term",
            "Leader",
            "Math.max(state.commitIndex, firstIndex)",
            "state.commitIndex"),
        Arguments.of(
            "members change before the last change is committed",
            "Leader",
            "&& log.configurationIndex() <= state.commitIndex\n            &&",
            "&&"),
        Arguments.of(
            "a candidate with a shorter log gets a vote",
            "RaftMember",
            "request.lastLogTerm(), request.lastLogIndex()",
            "request.lastLogTerm(), Long.MAX_VALUE"),
        Arguments.of(
            "a member votes as if it had never had its damaged log",
            "RaftMember",
            "tombstone = end;",
            ""),
        Arguments.of(
            "a leader counts itself before its disk has the entry",
            "Leader",
            "majorityOf(FollowerProgress::matchIndex, durableIndex)",
            "majorityOf(FollowerProgress::matchIndex, log.lastIndex())"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"mistakesInReplies", "mistakesInDecisions"})
  void simulationFindsTheMistake(
      String description, String type, String code, String mistake, @TempDir Path folder)
      throws Exception {
    compileWith(type, code, mistake, folder);

    try (var loader = new MutantLoader(folder)) {
      Method run =
          loader
              .loadClass(GroupSimulation.class.getName())
              .getMethod("run", long.class, int.class, boolean.class, int.class);

      assertThat(schedulesUntilFound(run)).as(description).isLessThan(MAX_SCHEDULES);
    }
  }

  private static int schedulesUntilFound(Method run) throws IllegalAccessException {
    for (int seed = 1; seed < MAX_SCHEDULES; seed++) {
      try {
        var _ = run.invoke(null, (long) seed, seed % 2 == 0 ? 3 : 5, seed % 4 > 1, STEPS);
      } catch (InvocationTargetException found) {
        assertThat(found.getCause()).isInstanceOfAny(AssertionError.class, RuntimeException.class);
        return seed;
      }
    }
    return MAX_SCHEDULES;
  }

  private static void compileWith(String type, String code, String mistake, Path folder)
      throws IOException {
    var arguments =
        new ArrayList<>(
            List.of("-nowarn", "-proc:none", "-d", folder.toString(), "-cp", classPath()));
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path each : files.toList()) {
        String source = Files.readString(each);
        if (each.endsWith(type + ".java")) {
          assertThat(source).contains(code);
          source = withMistake(source, code, mistake);
        }
        Path copy = folder.resolve(each.getFileName());
        Files.writeString(copy, source);
        arguments.add(copy.toString());
      }
    }
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertThat(result).isZero();
  }

  /** Replaces the code; a delayed action becomes one that runs at once. */
  private static String withMistake(String source, String code, String mistake) {
    int at = source.indexOf(code);
    String rest = source.substring(at + code.length());
    if (mistake.contains("Runnable now")) {
      rest = rest.replaceFirst("\n    }\\);\n", "\n    });\n    now.run();\n");
    }
    return source.substring(0, at) + mistake + rest;
  }

  private static String classPath() {
    return System.getProperty("java.class.path");
  }

  /** Loads the changed classes and the simulation of them, all else from the tests. */
  private static final class MutantLoader extends URLClassLoader {

    MutantLoader(Path classes) throws IOException {
      super(
          new URL[] {
            classes.toUri().toURL(),
            GroupSimulation.class.getProtectionDomain().getCodeSource().getLocation()
          },
          MutationTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      synchronized (getClassLoadingLock(name)) {
        if (!name.startsWith(GroupSimulation.class.getPackageName())) {
          return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
      }
    }
  }
}
