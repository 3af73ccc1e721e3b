package io.cusinart.core.code;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A program that was started as {@code java App.java}. Immutable.
 *
 * <p>The launcher compiles each source file in memory when one of its classes is first loaded, and
 * its class loader returns the class files as resources. They cannot be listed, so they are found
 * by following references. Workers thus get the very classes that this JVM runs, whatever the
 * encoding of the sources and the options of the launcher, and even after a file was edited.
 *
 * @param file the absolute path of the main source file
 */
record SourceProgram(ClassLoader loader, Path file) {

  private static final Logger LOG = LoggerFactory.getLogger(SourceProgram.class);

  private static final String LAUNCHER = "com.sun.tools.javac.launcher";
  private static final Pattern TYPE_IN_DESCRIPTOR =
      Pattern.compile("L([\\p{javaJavaIdentifierPart}/]++)[;<]");

  /** Returns the program of this class loader or of one of its parents. */
  static Optional<SourceProgram> of(ClassLoader loader) {
    String file = System.getProperty("jdk.launcher.sourcefile");
    return file == null
        ? Optional.empty()
        : ClassPath.chainOf(loader).stream()
            .filter(each -> each.getClass().getPackageName().equals(LAUNCHER))
            .findFirst()
            .map(each -> new SourceProgram(each, Path.of(file).normalize()));
  }

  /** Returns a hash of the main file's path, size and modification time; never 0. */
  long stamp() {
    return ClassPath.stampOf("", List.of(file), Map.of());
  }

  /** Returns the names of the class that is named like the main file, and of the callers. */
  List<String> entryClasses() {
    var names = new ArrayList<String>();
    names.add(classNameOf(tree().root().relativize(file)));
    StackWalker.getInstance().forEach(frame -> names.add(frame.getClassName()));
    return names.stream().filter(name -> findClassFile(name).isPresent()).toList();
  }

  /** Returns the tree in which the loader finds the main file as a resource. */
  private SourceTree tree() {
    for (Path root = file.getParent(); root != null; root = root.getParent()) {
      URL found =
          loader.getResource(root.relativize(file).toString().replace(File.separatorChar, '/'));
      if (found != null && ClassPath.pathOf(found).map(Path::normalize).equals(Optional.of(file))) {
        return new SourceTree(root);
      }
    }
    return new SourceTree(file.resolveSibling(""));
  }

  /**
   * Writes these classes to an empty folder, with the classes and resources that they use. Runs
   * none of their code. Blocks while the launcher compiles further source files.
   *
   * @param libraries the rest of the class path
   * @return the names of the written classes
   */
  Set<String> writeTo(Path folder, Collection<String> roots, List<Path> libraries)
      throws IOException {
    SourceTree tree = tree();
    var wanted = new TreeSet<>(roots);
    wanted.addAll(tree.providers());
    var sources = new HashSet<>(Set.of(file));
    var written = new HashSet<String>();
    LookupsByName lookups;
    int before;
    do {
      before = written.size();
      tree.sourcesOf(List.copyOf(wanted)).stream()
          .filter(sources::add)
          .forEach(each -> wanted.add(compile(tree.root().relativize(each))));

      for (String name : List.copyOf(wanted)) {
        Optional<URL> classFile = findClassFile(name);
        if (classFile.isPresent() && written.add(name)) {
          wanted.addAll(referencesOf(copy(classFile.get(), folder.resolve(fileNameOf(name)))));
        }
      }
      lookups = LookupsByName.in(folder);
      wanted.addAll(lookups.classes());
    } while (written.size() > before);
    addResources(folder, lookups, libraries);
    if (lookups.computesClassNames() && tree.mayHaveSourcesBeside(sources)) {
      warnOfComputedNames("a class", "refer to it in the code, as in Name.class");
    }
    return written;
  }

  private void addResources(Path folder, LookupsByName lookups, List<Path> libraries)
      throws IOException {
    SourceTree tree = tree();
    if (!libraries.contains(tree.root())) {
      tree.copyResources(lookups.resources(), folder);
      if (lookups.computesResourceNames() && tree.mayHaveResourcesBeside(libraries)) {
        warnOfComputedNames("a resource", "put its folder on the class path");
      }
    }
  }

  private void warnOfComputedNames(String kind, String advice) {
    LOG.warn("Tasks do not find {} beside [{}] by a computed name; {}", kind, file, advice);
  }

  /** Has the launcher compile a file of the tree, and returns the name of its class. */
  private String compile(Path source) {
    String name = classNameOf(source);
    try {
      var _ = loader.loadClass(name);
    } catch (ClassNotFoundException | LinkageError _) {
      // A task that uses this class reports that.
    }
    return name;
  }

  private static String classNameOf(Path source) {
    return source.toString().replaceFirst("\\.java$", "").replace(File.separatorChar, '.');
  }

  private static String fileNameOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  /** Returns the class file if the launcher has compiled it. */
  private Optional<URL> findClassFile(String name) {
    // The loader holds this lock while it compiles.
    synchronized (loader) {
      return Optional.ofNullable(loader.getResource(fileNameOf(name)))
          .filter(url -> url.getProtocol().startsWith("sourcelauncher"));
    }
  }

  private byte[] copy(URL classFile, Path target) throws IOException {
    byte[] bytes;
    synchronized (loader) {
      try (InputStream in = classFile.openStream()) {
        bytes = in.readAllBytes();
      }
    }
    Files.createDirectories(target.resolveSibling(""));
    Files.write(target, bytes);
    return bytes;
  }

  /** Returns the classes that a class file names, also in signatures and annotations. */
  private static List<String> referencesOf(byte[] classFile) {
    var names = new ArrayList<String>();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
      if (entry instanceof ClassEntry type) {
        names.add(type.asInternalName());
      } else if (entry instanceof Utf8Entry text) {
        TYPE_IN_DESCRIPTOR
            .matcher(text.stringValue())
            .results()
            .forEach(each -> names.add(each.group(1)));
      }
    }
    return names.stream().map(name -> name.replace('/', '.')).toList();
  }
}
