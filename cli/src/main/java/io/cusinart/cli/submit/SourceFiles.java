package io.cusinart.cli.submit;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.SourceVersion;
import javax.lang.model.element.Modifier;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardLocation;
import org.jspecify.annotations.Nullable;

/**
 * The sources of one compilation: a main file, and the files that the compiler finds in its source
 * tree, as in the source-file mode of the Java launcher (JEP 458). Not thread-safe.
 */
final class SourceFiles extends ForwardingJavaFileManager<JavaFileManager> {
  private static final String EXTENSION = JavaFileObject.Kind.SOURCE.extension;

  private final Source main;
  private final boolean searchesTree;
  private final Set<Path> read = new LinkedHashSet<>();
  private final List<String> mainClasses = new ArrayList<>();
  private List<String> preferredClasses = List.of();
  private Path root;

  /**
   * Creates the sources of a main file.
   *
   * @param searchesTree false to hide the other files from the compiler
   */
  SourceFiles(JavaFileManager standard, Path mainFile, boolean searchesTree) {
    super(standard);
    this.main = new Source(mainFile.toAbsolutePath().normalize(), "");
    this.searchesTree = searchesTree;
    this.root = main.file.resolveSibling("");
  }

  /** Returns the main file, followed by these further ones. */
  List<JavaFileObject> units(Set<Path> further) {
    return Stream.<JavaFileObject>concat(
            Stream.of(main), further.stream().map(each -> new Source(each, "")))
        .toList();
  }

  /** Takes the root of the source tree from the main file's package, once a task has parsed it. */
  void findRootWith(JavaCompiler.CompilationTask task) {
    ((JavacTask) task)
        .addTaskListener(
            new TaskListener() {
              @Override
              public void finished(TaskEvent event) {
                if (event.getKind() == TaskEvent.Kind.PARSE && isMain(event.getSourceFile())) {
                  findRoot(event.getCompilationUnit());
                  findPreferredClasses(event.getCompilationUnit());
                }
              }
            });
  }

  private boolean isMain(@Nullable FileObject file) {
    return file != null && file.toUri().equals(main.toUri());
  }

  /** Keeps the file's own directory as the root if its path does not end with its package. */
  private void findRoot(CompilationUnitTree unit) {
    String name = Objects.toString(unit.getPackageName(), "");
    Path folders = Path.of(name.replace('.', '/'));
    if (!name.isEmpty() && root.endsWith(folders)) {
      for (int i = 0; i < folders.getNameCount(); i++) {
        root = Objects.requireNonNull(root.getParent());
      }
    }
  }

  /**
   * Prefers the class that is named like the file. If a public class has another name, the first
   * class precedes it, as under the Java launcher.
   */
  private void findPreferredClasses(CompilationUnitTree unit) {
    String named = simpleNameOf(main.file);
    List<ClassTree> types =
        unit.getTypeDecls().stream()
            .filter(ClassTree.class::isInstance)
            .map(ClassTree.class::cast)
            .toList();
    boolean renamed =
        types.stream()
            .filter(each -> each.getModifiers().getFlags().contains(Modifier.PUBLIC))
            .anyMatch(each -> !each.getSimpleName().contentEquals(named));
    preferredClasses =
        renamed ? List.of(types.getFirst().getSimpleName().toString(), named) : List.of(named);
  }

  /** Returns the directory of the unnamed package. */
  Path root() {
    return root;
  }

  /** Returns the files that the compiler has read, the main file first. */
  List<Path> read() {
    return List.copyOf(read);
  }

  /**
   * Returns the binary names of the classes that were compiled from the main file, in the order in
   * which they are searched for the main method.
   */
  List<String> mainClasses() {
    return mainClasses.stream()
        .sorted(Comparator.comparingInt(this::rankOf).thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private int rankOf(String className) {
    int index = preferredClasses.indexOf(className.substring(className.lastIndexOf('.') + 1));
    return index < 0 ? preferredClasses.size() : index;
  }

  @Override
  public Iterable<JavaFileObject> list(
      Location location, String packageName, Set<JavaFileObject.Kind> kinds, boolean recurse)
      throws IOException {
    if (location != StandardLocation.SOURCE_PATH) {
      return super.list(location, packageName, kinds, recurse);
    }
    Path folder = root.resolve(packageName.replace('.', '/'));
    if (!searchesTree || !Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return List.of();
    }
    String prefix = packageName.isEmpty() ? "" : packageName + ".";
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(each -> each.toString().endsWith(EXTENSION) && Files.isRegularFile(each))
          .filter(each -> !each.equals(main.file))
          .<JavaFileObject>map(each -> new Source(each, prefix + simpleNameOf(each)))
          .toList();
    }
  }

  private static String simpleNameOf(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.substring(0, name.length() - EXTENSION.length());
  }

  @Override
  public String inferBinaryName(Location location, JavaFileObject file) {
    return file instanceof Source source
        ? source.binaryName
        : super.inferBinaryName(location, file);
  }

  @Override
  public JavaFileObject getJavaFileForOutput(
      Location location, String className, JavaFileObject.Kind kind, @Nullable FileObject sibling)
      throws IOException {
    if (isMain(sibling)) {
      mainClasses.add(className);
    }
    return super.getJavaFileForOutput(location, className, kind, sibling);
  }

  /** A source file that is decoded by its byte order mark, or else as UTF-8. */
  private final class Source extends SimpleJavaFileObject {
    private final Path file;
    private final String binaryName;

    Source(Path file, String binaryName) {
      super(
          URI.create(file.toUri().toString().replaceFirst("(?i)\\.java$", EXTENSION)),
          JavaFileObject.Kind.SOURCE);
      this.file = file;
      this.binaryName = binaryName;
    }

    /** The main file may declare any class. The compiler also asks for {@code module-info}. */
    @Override
    public boolean isNameCompatible(String simpleName, JavaFileObject.Kind wanted) {
      return super.isNameCompatible(simpleName, wanted)
          || (isMain(this) && wanted == getKind() && SourceVersion.isIdentifier(simpleName));
    }

    @Override
    public String getCharContent(boolean ignoreEncodingErrors) throws IOException {
      read.add(file);
      try {
        return TextDecoder.decodeFile("the file", Files.readAllBytes(file));
      } catch (RuntimeFailure.Invalid notText) {
        // The compiler reports this type as an error in the file.
        throw new IOException(notText.getMessage(), notText);
      }
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }
}
