package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.chat.ChatServer;
import io.cusinart.core.Cusinart;
import io.cusinart.core.code.LookupsByName;
import io.cusinart.core.code.SourceTree;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.ObjectStore;
import io.cusinart.healing.SelfHealingCluster;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.state.ReplicatedState;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.slf4j.Logger;

/**
 * Compiles a source file and the sources that it needs in this JVM, against the API and the user's
 * libraries. Not thread-safe.
 *
 * <p>It compiles for the oldest release of Java that has all that the program uses. So the classes
 * load on every worker that can run the program at all, including one that joins later.
 */
final class SourceCompiler {
  /** One class of each jar whose packages a shipped build shares with the node. */
  private static final List<Class<?>> API =
      List.of(
          TaskContext.class,
          Cusinart.class,
          ReplicatedState.class,
          Entities.class,
          KvsClient.class,
          CommitLogs.class,
          ObjectStore.class,
          Dataset.class,
          ChatServer.class,
          SelfHealingCluster.class,
          Logger.class,
          Config.class,
          JsonProperty.class);

  private static final List<String> OPTIONS =
      List.of("-g", "-parameters", "-proc:none", "-Xlint:-options", "-Xprefer:source");

  /** The oldest Java on which a worker can run. */
  private static final int OLDEST_RELEASE = 25;

  /** The outcome of one run of the compiler. */
  private record Compilation(boolean succeeded, SourceFiles files, String messages) {}

  private final JavaCompiler compiler;
  private final Path source;
  private final List<Path> libraries;
  private final Path classes;
  private final PrintWriter err;
  private final int oldestRelease;

  /**
   * Creates a compiler that writes classes and resources to an empty directory.
   *
   * @throws RuntimeFailure.Invalid if this Java has no compiler
   */
  SourceCompiler(Path source, List<Path> libraries, Path classes, PrintWriter err) {
    this(source, libraries, classes, err, OLDEST_RELEASE);
  }

  SourceCompiler(
      Path source, List<Path> libraries, Path classes, PrintWriter err, int oldestRelease) {
    JavaCompiler system = ToolProvider.getSystemJavaCompiler();
    if (system == null) {
      throw new RuntimeFailure.Invalid(
          "this Java has no compiler; set JAVA_HOME to a JDK 25, or submit a jar");
    }
    this.compiler = system;
    this.source = source;
    this.libraries = libraries;
    this.classes = classes;
    this.err = err;
    this.oldestRelease = oldestRelease;
  }

  /**
   * Compiles the program and prints the compiler's messages. Returns the names of the classes of
   * the main file; empty if a source has errors.
   */
  Optional<List<String>> compile() throws IOException {
    var loadedByName = new LinkedHashSet<Path>();
    while (true) {
      Compilation compilation = runCompiler(true, loadedByName);
      if (!compilation.succeeded()) {
        return compileAlone(compilation);
      }
      var tree = new SourceTree(compilation.files().root());
      LookupsByName lookups = LookupsByName.in(classes);
      List<Path> missing =
          tree.sourcesOf(lookups.classes()).stream()
              .filter(each -> !compilation.files().read().contains(each))
              .toList();
      if (!loadedByName.addAll(missing)) {
        printMessages(compilation);
        addLookups(lookups, tree, compilation.files().read());
        return Optional.of(compilation.files().mainClasses());
      }
    }
  }

  /** Tries without the other sources, since an unrelated one may have the name of a used class. */
  private Optional<List<String>> compileAlone(Compilation failed) throws IOException {
    List<Path> others = failed.files().read().stream().skip(1).toList();
    Compilation alone = others.isEmpty() ? failed : runCompiler(false, Set.of());
    if (!alone.succeeded()) {
      printMessages(failed);
      return Optional.empty();
    }
    printMessages(alone);
    err.printf(
        "cusinart submit: %s does not compile together with %s; unlike under java, it runs without the files beside it%n",
        source, others);
    return Optional.of(alone.files().mainClasses());
  }

  private void printMessages(Compilation compilation) {
    err.print(compilation.messages());
    err.flush();
  }

  /** Copies the resources that the program names, and warns of names that cannot be known yet. */
  private void addLookups(LookupsByName lookups, SourceTree tree, List<Path> compiled)
      throws IOException {

    if (lookups.computesClassNames() && tree.mayHaveSourcesBeside(compiled)) {
      err.printf(
          "cusinart submit: unlike under java, a source file in %s is not compiled when its class is loaded by a computed name; refer to the class in the code, as in Name.class%n",
          tree.root());
    }
    if (libraries.contains(tree.root())) {
      return;
    }
    tree.copyResources(lookups.resources(), classes);
    if (lookups.computesResourceNames() && tree.mayHaveResourcesBeside(libraries)) {
      err.printf(
          "cusinart submit: unlike under java, a resource beside %s is not found by a computed name; if the program needs one, add --lib %s%n",
          source, ShellWords.quote(tree.root()));
    }
  }

  private Compilation runCompiler(boolean searchesTree, Set<Path> further) throws IOException {
    for (int release = oldestRelease; release < Runtime.version().feature(); release++) {
      var options = new ArrayList<>(OPTIONS);
      options.add("--release=" + release);
      try {
        Compilation compilation = runCompiler(options, searchesTree, further);
        if (compilation.succeeded()) {
          return compilation;
        }
      } catch (IllegalArgumentException _) {
        // This JDK cannot compile for that release.
      }
    }
    return runCompiler(OPTIONS, searchesTree, further);
  }

  private Compilation runCompiler(List<String> options, boolean searchesTree, Set<Path> further)
      throws IOException {
    TemporaryDirectory.delete(classes);
    Files.createDirectories(classes);
    try (StandardJavaFileManager standard = compiler.getStandardFileManager(null, null, UTF_8)) {
      standard.setLocationFromPaths(
          StandardLocation.CLASS_PATH,
          Stream.concat(API.stream().map(SourceCompiler::jarOf), libraries.stream()).toList());
      standard.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      standard.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
      var files = new SourceFiles(standard, source, searchesTree);
      var messages = new StringWriter();
      JavaCompiler.CompilationTask task =
          compiler.getTask(messages, files, null, options, null, files.units(further));
      files.findRootWith(task);
      boolean succeeded = task.call();
      return new Compilation(succeeded, files, messages.toString());
    }
  }

  private static Path jarOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
