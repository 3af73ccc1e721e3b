package io.cusinart.process;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * AOT caches of the JDK (JEP 514) for the nodes that a build's tests start. A cache serves every
 * class path that contains its jars, so the modules of a build share one. The first process that
 * needs a cache creates it, while others wait. If that fails, nodes start without a cache, and more
 * slowly. Thread-safe, also across processes.
 */
final class AotCaches {

  /** System property with the directory of the caches; without it, none are used. */
  static final String FOLDER = "test.aot-caches";

  private static final String TRAINING = "io.cusinart.testkit.junit.AotTraining";
  private static final Duration TRAINING_TIMEOUT = Duration.ofMinutes(2);

  /** Jars that a node does not load, and in which the class paths of tests differ. */
  private static final Pattern TEST_JARS =
      Pattern.compile(
          "junit|surefire|common-java|opentest4j|apiguardian|assertj|byte-buddy|awaitility|hamcrest|-tests");

  /** Suffix of the file that lists the jars of a cache. */
  private static final String LIST = ".jars";

  private AotCaches() {}

  /** Returns the command with a cache. The JDK requires its jars first on the class path. */
  static JavaCommand speedUp(JavaCommand command, Path folder) {
    List<String> all = List.of(command.classPath().split(File.pathSeparator));
    try {
      List<String> cached = findOrCreate(command, folder, all);
      Path cache = cacheOf(command, folder, cached);
      String classPath =
          Stream.concat(cached.stream(), all.stream())
              .distinct()
              .collect(joining(File.pathSeparator));
      return Files.size(cache) == 0
          ? command
          : command.withClassPath(classPath).withAotCache(cache);
    } catch (IOException | ProcessFailure _) {
      return command;
    }
  }

  /** Returns a file name that changes with the list of jars and when one of them is rebuilt. */
  private static Path cacheOf(JavaCommand command, Path folder, List<String> jars) {
    String all =
        jars.stream()
            .map(File::new)
            .map(jar ->
                String.format(Locale.ROOT, "%s %d %d", jar, jar.length(), jar.lastModified()))
            .collect(joining("\n", command.java().toString(), ""));
    return folder.resolve(Integer.toHexString(all.hashCode()) + ".aot");
  }

  /** Returns the jars of a cache for this class path. */
  private static synchronized List<String> findOrCreate(
      JavaCommand command, Path folder, List<String> classPath) throws IOException {
    Path lock = Files.createDirectories(folder).resolve(".lock");
    try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      List<String> jars =
          findCached(command, folder, classPath)
              .orElseGet(() -> classPath.stream().filter(AotCaches::isJarOfNodes).toList());
      Path cache = cacheOf(command, folder, jars);
      if (!Files.exists(cache)) {
        Files.write(Path.of(cache + LIST), jars);
        create(cache, command.withClassPath(String.join(File.pathSeparator, jars)));
      }
      return jars;
    }
  }

  private static boolean isJarOfNodes(String path) {
    return path.endsWith(".jar") && !TEST_JARS.matcher(new File(path).getName()).find();
  }

  private static Optional<List<String>> findCached(
      JavaCommand command, Path folder, List<String> classPath) throws IOException {
    try (DirectoryStream<Path> lists = Files.newDirectoryStream(folder, "*" + LIST)) {
      for (Path list : lists) {
        List<String> jars = Files.readAllLines(list);
        if (classPath.containsAll(jars) && cacheOf(command, folder, jars).toFile().length() > 0) {
          return Optional.of(jars);
        }
      }
    }
    return Optional.empty();
  }

  /** Creates a cache. If that fails, an empty file prevents further attempts. */
  private static void create(Path cache, JavaCommand command) throws IOException {
    Path temporary = cache.resolveSibling(cache.getFileName() + ".new");
    try (ProcessGroup group = ProcessGroup.open()) {
      JavaCommand training =
          JavaCommand.of(TRAINING)
              .withJava(command.java())
              .withClassPath(command.classPath())
              .quickJvm()
              .plusJvmArgs("-XX:AOTCacheOutput=" + temporary, "-Dpekko.loglevel=ERROR");
      if (group.start(training).awaitExit(TRAINING_TIMEOUT) == 0 && Files.exists(temporary)) {
        Files.move(temporary, cache, StandardCopyOption.ATOMIC_MOVE);
        return;
      }
    } catch (ProcessFailure _) {
      // Continues below, where a failed run leaves an empty file instead of a cache.
    }
    Files.write(cache, new byte[0]);
  }
}
