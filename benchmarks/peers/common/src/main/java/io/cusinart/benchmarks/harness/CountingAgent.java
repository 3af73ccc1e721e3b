package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import jdk.jfr.Event;
import org.jspecify.annotations.Nullable;

/** A Java agent that makes the loaded classes count their executed bytecodes. Not thread-safe. */
public final class CountingAgent {

  /** Pekko is left out, because its work depends on the elapsed time and not on the operations. */
  private static final Pattern COUNTED =
      Pattern.compile(
          "(io.cusinart(?!.benchmarks)|io.(netty|micrometer|prometheus)|org.HdrHistogram"
              + "|com.(esotericsoftware|hazelcast|google.protobuf|typesafe.config)"
              + "|java.(util|time|nio)|sun.nio.ch)\\..*");

  /** A retransformation pauses the JVM, and a long pause would look like the failure of a node. */
  private static final int CLASSES_PER_PAUSE = 400;

  /** The JVM passes this object only to a static method. */
  private static @Nullable Instrumentation instrumentation;

  private CountingAgent() {}

  /** Called by the JVM before the main method. */
  public static void premain(@Nullable String arguments, Instrumentation jvm) {
    instrumentation = jvm;
  }

  /** Writes the agent's jar into a directory, and returns the JVM option that loads it. */
  public static String install(Path directory) throws IOException {
    Path jar = directory.resolve("counting-agent.jar");
    var manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.putValue("Manifest-Version", "1.0");
    attributes.putValue("Premain-Class", CountingAgent.class.getName());
    attributes.putValue("Boot-Class-Path", String.valueOf(jar.getFileName()));
    attributes.putValue("Can-Retransform-Classes", "true");
    String counters = BytecodeCounters.class.getName().replace('.', '/') + ".class";
    try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        var in = Objects.requireNonNull(CountingAgent.class.getResourceAsStream("/" + counters))) {
      out.putNextEntry(new JarEntry(counters));
      in.transferTo(out);
    }
    return "-javaagent:" + jar;
  }

  /** Instruments the classes that are loaded now, and returns the name of each counter's method. */
  static List<String> instrumentLoadedClasses() throws UnmodifiableClassException {
    Instrumentation jvm = Objects.requireNonNull(instrumentation, "the agent is not loaded");
    List<List<Class<?>>> groups =
        Stream.<Class<?>>of(jvm.getAllLoadedClasses())
            .filter(type -> jvm.isModifiableClass(type) && isCounted(type))
            .gather(Gatherers.windowFixed(CLASSES_PER_PAUSE))
            .toList();
    var transformer = new CountingTransformer();
    jvm.addTransformer(transformer, true);
    for (List<Class<?>> group : groups) {
      jvm.retransformClasses(group.toArray(Class<?>[]::new));
    }
    jvm.removeTransformer(transformer);
    return transformer.methods();
  }

  private static boolean isCounted(Class<?> type) {
    if (!COUNTED.matcher(type.getName()).matches() || Event.class.isAssignableFrom(type)) {
      return false;
    }
    try {
      var _ = type.getDeclaredConstructors();
      return true;
    } catch (LinkageError _) {
      // The class needs an optional library that is missing, so it never runs.
      return false;
    }
  }
}
