package io.cusinart.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a child JVM. Immutable; start with {@link #of(Class)} and modify with the
 * {@code with…} methods.
 *
 * @param mainClass binary name of the main class
 * @param args arguments of the main method
 * @param jvmArgs arguments of the JVM, before {@code -cp}
 * @param classPath class path of the child; by default that of this JVM
 * @param java path of the {@code java} launcher; by default that of this JVM
 * @param directory working directory of the child; null for that of this JVM
 * @param environment variables that are added to this JVM's environment
 * @param name name for logs and error messages
 * @param watched whether the child receives this JVM's process id, for {@link ParentWatch}
 */
public record JavaCommand(
    String mainClass,
    List<String> args,
    List<String> jvmArgs,
    String classPath,
    Path java,
    @Nullable Path directory,
    Map<String, String> environment,
    String name,
    boolean watched) {

  /**
   * Environment variable with the path of an AOT cache of the JDK, for {@link #withAotCache}. The
   * launcher sets it to the cache of the jars with which it starts this JVM.
   */
  public static final String AOT_CACHE = "CUSINART_AOT_CACHE";

  private static final List<String> QUICK_JVM_ARGS =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  /**
   * JVM arguments that make the child write UTF-8 regardless of the locale, because its output is
   * decoded as UTF-8.
   */
  private static final List<String> UTF_8_OUTPUT =
      List.of("-Dstdout.encoding=UTF-8", "-Dstderr.encoding=UTF-8");

  /** Copies the collections. */
  public JavaCommand {
    args = List.copyOf(args);
    jvmArgs = List.copyOf(jvmArgs);
    environment = Map.copyOf(environment);
  }

  /** Returns a command for this main class, with this JVM's class path and launcher. */
  public static JavaCommand of(Class<?> main) {
    return of(main.getName()).withName(main.getSimpleName());
  }

  /** Returns a command for the main class with this binary name. */
  public static JavaCommand of(String mainClass) {
    return new JavaCommand(
        mainClass,
        List.of(),
        List.of(),
        System.getProperty("java.class.path", ""),
        ownJava(),
        null,
        Map.of(),
        mainClass,
        true);
  }

  private static Path ownJava() {
    return Path.of(System.getProperty("java.home", ""), "bin", "java");
  }

  /** Returns this command with other arguments. */
  public JavaCommand withArgs(List<String> newArgs) {
    return new JavaCommand(
        mainClass, newArgs, jvmArgs, classPath, java, directory, environment, name, watched);
  }

  /** Returns this command with other arguments. */
  public JavaCommand withArgs(String... newArgs) {
    return withArgs(List.of(newArgs));
  }

  /** Returns this command with additional JVM arguments. */
  public JavaCommand plusJvmArgs(List<String> more) {
    List<String> all = Stream.concat(jvmArgs.stream(), more.stream()).toList();
    return new JavaCommand(
        mainClass, args, all, classPath, java, directory, environment, name, watched);
  }

  /** Returns this command with additional JVM arguments. */
  public JavaCommand plusJvmArgs(String... more) {
    return plusJvmArgs(List.of(more));
  }

  /**
   * Returns this command with JVM arguments for a fast start, for children that run a few seconds.
   */
  public JavaCommand quickJvm() {
    return plusJvmArgs(QUICK_JVM_ARGS);
  }

  /**
   * Returns this command with an AOT cache of a node's classes: the one of {@link #AOT_CACHE} if
   * that is set and no jar has changed, or else one that the tests of a build share. Processes that
   * run no node start more slowly with it.
   */
  public JavaCommand withAotCache() {
    @Nullable String cache = System.getenv(AOT_CACHE);
    if (cache == null || cache.isEmpty()) {
      return withAotCacheOfTests();
    }
    // The child starts after a change, so it could not notice the change for its own children.
    return LauncherCache.isCurrent()
        ? withAotCache(Path.of(cache))
        : withEnvironment(AOT_CACHE, "");
  }

  /** Returns this command with the AOT cache that the tests of a build share, if they have one. */
  public JavaCommand withAotCacheOfTests() {
    String folder = System.getProperty(AotCaches.FOLDER, "");
    return folder.isEmpty() ? this : AotCaches.speedUp(this, Path.of(folder));
  }

  /** Returns this command with the given AOT cache, if that exists by now. */
  JavaCommand withAotCache(Path cache) {
    // Naming a missing cache would also turn off the JDK's own archive of classes.
    if (!Files.exists(cache)) {
      return this;
    }
    // Cached adapters are machine code, possibly for another CPU model.
    return plusJvmArgs(
        "-XX:AOTCache=" + cache,
        "-Xlog:aot=off",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-AOTAdapterCaching");
  }

  /** Returns this command with another class path. */
  public JavaCommand withClassPath(String newClassPath) {
    return new JavaCommand(
        mainClass, args, jvmArgs, newClassPath, java, directory, environment, name, watched);
  }

  /** Returns this command with another launcher. */
  public JavaCommand withJava(Path newJava) {
    return new JavaCommand(
        mainClass, args, jvmArgs, classPath, newJava, directory, environment, name, watched);
  }

  /** Returns this command with another working directory. */
  public JavaCommand withDirectory(Path newDirectory) {
    return new JavaCommand(
        mainClass, args, jvmArgs, classPath, java, newDirectory, environment, name, watched);
  }

  /** Returns this command with an additional environment variable. */
  public JavaCommand withEnvironment(String variable, String value) {
    Map<String, String> more = new HashMap<>(environment);
    more.put(variable, value);
    return new JavaCommand(
        mainClass, args, jvmArgs, classPath, java, directory, more, name, watched);
  }

  /** Returns this command with another name. */
  public JavaCommand withName(String newName) {
    return new JavaCommand(
        mainClass, args, jvmArgs, classPath, java, directory, environment, newName, watched);
  }

  /**
   * Returns this command without this JVM's process id, so that the child may outlive a parent that
   * was killed.
   */
  public JavaCommand unwatched() {
    return new JavaCommand(
        mainClass, args, jvmArgs, classPath, java, directory, environment, name, false);
  }

  /** Returns the words to pass to the operating system, starting with the launcher. */
  public List<String> commandLine() {
    List<String> words = new ArrayList<>();
    words.add(java.toString());
    if (watched) {
      words.add(
          String.format(
              Locale.ROOT, "-D%s=%d", ParentWatch.PARENT_PID, ProcessHandle.current().pid()));
    }
    words.addAll(UTF_8_OUTPUT);
    // Java 26 warns when deserialization sets a final field. Another launcher may refuse the
    // option.
    if (jvmArgs.containsAll(QUICK_JVM_ARGS)
        && java.equals(ownJava())
        && Runtime.version().feature() >= 26) {
      words.add("--illegal-final-field-mutation=allow");
    }
    words.addAll(jvmArgs);
    words.addAll(List.of("-cp", classPath, mainClass));
    words.addAll(args);
    return List.copyOf(words);
  }
}
