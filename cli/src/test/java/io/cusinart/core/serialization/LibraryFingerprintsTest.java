package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.NameList;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * During a rolling upgrade, programs and workers of two releases exchange the computations of the
 * libraries, and the functions of which the stages of datasets consist. A node refuses a class
 * whose fingerprint differs from that of its own.
 */
final class LibraryFingerprintsTest {

  /** The modules whose classes no program sends to a worker of another release. */
  private static final Set<String> OTHER_MODULES =
      Set.of(
          "benchmarks", "child-jvms", "cli", "runtime-testkit", "samples", "spring-boot-starter");

  @Test
  void sentClassesKeepTheirFingerprints() throws IOException, ClassNotFoundException {
    Map<String, String> current =
        classesOfLibraries().stream()
            .filter(LibraryFingerprintsTest::isComputationOrFunction)
            .filter(type -> !isInnerClass(type))
            .collect(Collectors.toMap(Class::getName, LibraryFingerprintsTest::lineOf));
    NameList list = NameList.of("fingerprints.txt");

    // Recording a changed fingerprint would only hide that the previous release refuses the class.
    assertThat(
            Files.readAllLines(list.file()).stream()
                .filter(line -> !current.getOrDefault(line.split(" ", 2)[0], line).equals(line)))
        .as("classes with changed declarations; restore them, and send a new class instead")
        .isEmpty();
    list.check(Set.copyOf(current.values()));
  }

  /** Such an object refers to the runtime's own objects, and is never sent. */
  private static boolean isInnerClass(Class<?> type) {
    return type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
  }

  private static String lineOf(Class<?> type) {
    return type.getName() + " " + HexFormat.of().toHexDigits(ClassFingerprint.of(type));
  }

  /** The interfaces of computations and functions are serializable, so that they take lambdas. */
  private static boolean isComputationOrFunction(Class<?> type) {
    return !Modifier.isAbstract(type.getModifiers())
        && Stream.of(type.getInterfaces()).anyMatch(Serializable.class::isAssignableFrom);
  }

  private static List<Class<?>> classesOfLibraries() throws IOException, ClassNotFoundException {
    var classes = new ArrayList<Class<?>>();
    ClassLoader loader = LibraryFingerprintsTest.class.getClassLoader();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      for (Path module : modules.toList()) {
        Path sources = module.resolve("src/main/java");
        if (Files.isDirectory(sources) && !OTHER_MODULES.contains("" + module.getFileName())) {
          for (String name : topLevelClassesIn(sources)) {
            classes.addAll(List.of(Class.forName(name, false, loader).getNestMembers()));
          }
        }
      }
    }
    return classes;
  }

  private static List<String> topLevelClassesIn(Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      return files
          .map(file -> sources.relativize(file).toString())
          .filter(file -> file.endsWith(".java") && !file.endsWith("-info.java"))
          .map(file -> file.replace(".java", "").replace('/', '.'))
          .toList();
    }
  }
}
