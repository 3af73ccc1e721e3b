package io.cusinart.core.code;

import io.cusinart.core.services.NodePlugin;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.security.ProtectionDomain;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the plugins and peer actors of a worker of which a shipped build has other code. Besides a
 * plugin's class, it compares those {@link ServiceTypes} that are in the jar of a plugin, and the
 * nested classes of both. Blocks while it reads their files.
 */
final class EditedPlugins {
  private static final String RUNTIME = "io.cusinart.";
  private static final int MAX_NAMED = 3;

  private EditedPlugins() {}

  /**
   * Returns the warning for the build's program; empty if nothing was edited.
   *
   * @param services the types that the worker's services provide
   */
  static Optional<String> describe(BuildClassLoader build, Collection<Class<?>> services) {
    List<String> edited =
        classesOfPlugins(build.node(), services).stream()
            .filter(name -> isEdited(name, build))
            .sorted()
            .toList();
    List<String> outermost =
        edited.stream()
            .filter(name -> edited.stream().noneMatch(outer -> name.startsWith(outer + "$")))
            .toList();
    return outermost.isEmpty() ? Optional.empty() : Optional.of(warningOf(outermost));
  }

  private static String warningOf(List<String> edited) {
    int others = edited.size() - MAX_NAMED;
    return ("This program has another version of %s%s than the workers, which keep running theirs,"
            + " because peer actors and plugins are not shipped; to run this one, stop `cusinart up`"
            + " or the nodes, and start them again with it as --lib")
        .formatted(
            edited.stream().limit(MAX_NAMED).toList(),
            others > 0 ? " and " + others + " more" : "");
  }

  private static List<String> classesOfPlugins(ClassLoader node, Collection<Class<?>> services) {
    List<Class<?>> plugins =
        Stream.<Class<?>>concat(
                ServiceLoader.load(NodePlugin.class, node).stream()
                    .map(ServiceLoader.Provider::type),
                services.stream().filter(NodePlugin.class::isAssignableFrom))
            .filter(each -> !each.getName().startsWith(RUNTIME))
            .toList();
    Set<ProtectionDomain> jars =
        plugins.stream().map(Class::getProtectionDomain).collect(Collectors.toSet());
    return ServiceTypes.classesOf(Stream.concat(plugins.stream(), services.stream()).toList())
        .stream()
        .filter(each -> jars.contains(each.getProtectionDomain()))
        .map(Class::getName)
        .toList();
  }

  private static boolean isEdited(String name, BuildClassLoader build) {
    String path = name.replace('.', '/') + ".class";
    URL shipped = build.findResource(path);
    if (shipped == null) {
      return false;
    }
    try {
      byte[] running = read(build.node().getResource(path));
      return !ClassComparison.haveSameCode(running, read(shipped))
          || ClassComparison.nestedClassesOf(running).stream()
              .anyMatch(each -> isEdited(each, build));
    } catch (IOException | IllegalArgumentException _) {
      // A file that cannot be compared is no evidence of an edit.
      return false;
    }
  }

  private static byte[] read(@Nullable URL classFile) throws IOException {
    try (InputStream in = BuildClassLoader.open(classFile)) {
      if (in == null) {
        throw new IOException("the class file cannot be read: " + classFile);
      }
      return in.readAllBytes();
    }
  }
}
