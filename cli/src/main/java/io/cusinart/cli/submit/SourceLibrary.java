package io.cusinart.cli.submit;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.LibOption;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.services.NodePlugin;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Turns a source file of {@code --lib} into a jar that lists the file's plugins. The same sources
 * give the same bytes, so that {@code up --hosts} restarts nodes only after an edit. Immutable.
 */
public final class SourceLibrary implements LibOption.Compiler {

  private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);
  private static final String DEFAULTS = "reference.conf";

  private final CommandSpec command;

  /** Creates a compiler that prints its messages as those of a command with {@code --service}. */
  public SourceLibrary(CommandSpec command) {
    this.command = command;
  }

  @Override
  public void compile(Path source, List<Path> libraries, Path jar) throws IOException {
    Path classes = jar.resolveSibling("classes");
    List<String> names = compileClasses(source, libraries, classes, command.commandLine().getErr());
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    List<Path> classPath = Stream.concat(Stream.of(classes), libraries.stream()).toList();
    Files.write(
        services.resolve(NodePlugin.class.getName()), findPlugins(source, names, classPath));
    if (Files.isRegularFile(source.resolveSibling(DEFAULTS))) {
      Files.write(classes.resolve(DEFAULTS), Files.readAllBytes(source.resolveSibling(DEFAULTS)));
    }
    pack(classes, jar);
    TemporaryDirectory.delete(classes);
  }

  /**
   * Compiles a source file into a folder, and returns the names of its classes.
   *
   * @throws RuntimeFailure.Invalid if it has errors, which are printed
   */
  public static List<String> compileClasses(
      Path source, List<Path> libraries, Path classes, PrintWriter err) throws IOException {
    List<String> names =
        new SourceCompiler(source, libraries, classes, err)
            .compile()
            .orElseThrow(() -> new RuntimeFailure.Invalid(source + " does not compile"));
    SerializerIndex.write(classes, libraries);
    return names;
  }

  private List<String> findPlugins(Path source, List<String> names, List<Path> classPath)
      throws IOException {
    var plugins = new TreeSet<String>();
    try (var loader =
        new URLClassLoader(BuildClassLoader.urlsOf(classPath), NodePlugin.class.getClassLoader())) {
      for (String name : names) {
        Class<?> type = Class.forName(name, false, loader);
        if (NodePlugin.class.isAssignableFrom(type)
            && !Modifier.isAbstract(type.getModifiers())
            && type.getEnclosingMethod() == null
            && !type.isAnonymousClass()) {
          checkPlugin(source, type);
          plugins.add(name);
        }
      }
    } catch (ReflectiveOperationException | LinkageError failed) {
      throw new RuntimeFailure.Invalid(
          "a class of %s cannot be loaded (%s); correct it, or add its libraries with --lib"
              .formatted(source, Objects.requireNonNullElse(failed.getCause(), failed)));
    }
    if (plugins.isEmpty()) {
      warn(
          source
              + " has no PeerActor or NodePlugin, so it only adds classes; `cusinart submit` runs a program");
    }
    return List.copyOf(plugins);
  }

  private void checkPlugin(Path source, Class<?> type) throws ReflectiveOperationException {
    if (!Modifier.isPublic(type.getModifiers())
        || Stream.of(type.getConstructors()).noneMatch(each -> each.getParameterCount() == 0)) {
      throw new RuntimeFailure.Invalid(
          "nodes cannot create %s of %s; make it public (and static, if it is nested), with a public constructor without parameters"
              .formatted(type.getSimpleName(), source));
    }
    if (type.getMethod("name").getDeclaringClass() != NodePlugin.class) {
      NodePlugin plugin = type.asSubclass(NodePlugin.class).getConstructor().newInstance();
      List<String> enabled = command.findOption("--service").getValue();
      plugin
          .name()
          .filter(name -> !enabled.contains(name) && !plugin.startsOnDemand())
          .ifPresent(name ->
              warn(
                  "%s has a name, so it starts only with --service %s, or if node.services lists it"
                      .formatted(type.getSimpleName(), name)));
    }
  }

  private void warn(String text) {
    command.commandLine().getErr().printf("%s: %s%n", command.qualifiedName(), text);
  }

  private static void pack(Path classes, Path jar) throws IOException {
    try (var out = new ZipOutputStream(Files.newOutputStream(jar));
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        var entry =
            new ZipEntry(classes.relativize(file).toString().replace(File.separatorChar, '/'));
        entry.setTimeLocal(ENTRY_TIME);
        out.putNextEntry(entry);
        Files.copy(file, out);
      }
    }
  }
}
