package io.cusinart.core;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of source files, determined by the JDK's parser without compiling them. Comments,
 * imports and blank lines do not count as lines.
 */
final class SourceMeasure {

  /**
   * Lines of each method and constructor, by {@code package.Type.method}; the largest overload
   * counts.
   */
  final Map<String, Integer> methodLines = new TreeMap<>();

  /** Parameters of each method and constructor, by the same names. */
  final Map<String, Integer> parameters = new TreeMap<>();

  /** Components of each record. */
  final Map<String, Integer> components = new TreeMap<>();

  /** Lines of each file, by its path relative to the source directory. */
  final Map<String, Integer> fileLines = new TreeMap<>();

  /** Number of public top-level types in each package. */
  final Map<String, Integer> publicTypes = new TreeMap<>();

  /** Every identifier in the code, with the names of the files that contain it. */
  final Map<String, Set<String>> names = new TreeMap<>();

  /** Measures all source files below these directories. */
  static SourceMeasure of(List<Path> directories) throws IOException {
    var measure = new SourceMeasure();
    for (Path directory : directories) {
      measure.read(directory.toRealPath());
    }
    return measure;
  }

  /** Measures a source text, after writing it to the directory {@code scratch}. */
  static SourceMeasure ofText(Path scratch, String fileName, String text) throws IOException {
    Files.writeString(scratch.resolve(fileName), text);
    return of(List.of(scratch));
  }

  private void read(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(each -> each.toString().endsWith(".java")).sorted().toList();
    }
    if (files.isEmpty()) {
      return;
    }
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, null, null)) {
      var units = manager.getJavaFileObjectsFromPaths(files);
      var task =
          (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null, units);
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        Path file = manager.asPath(unit.getSourceFile());
        BitSet code = findCodeLines(Files.readAllLines(file));
        fileLines.put(directory.relativize(file).toString(), code.cardinality());
        new Scanner(unit, positions, code).scan(unit, null);
      }
    }
  }

  /** Returns the numbers of the lines that count, from 1. Relies on the layout of the formatter. */
  private static BitSet findCodeLines(List<String> lines) {
    var code = new BitSet();
    boolean inComment = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (inComment || line.startsWith("/*")) {
        inComment = !line.contains("*/");
        code.set(i + 1, !inComment && !line.endsWith("*/"));
      } else {
        code.set(i + 1, !line.isEmpty() && !line.startsWith("//") && !line.startsWith("import "));
      }
    }
    return code;
  }

  private final class Scanner extends TreeScanner<@Nullable Void, @Nullable Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final BitSet code;
    private final String packageName;
    private final Deque<String> types = new ArrayDeque<>();
    private final Deque<Integer> componentCounts = new ArrayDeque<>();

    Scanner(CompilationUnitTree unit, SourcePositions positions, BitSet code) {
      this.unit = unit;
      this.positions = positions;
      this.code = code;
      this.packageName =
          unit.getPackageName() == null ? "" : unit.getPackageName().toString() + ".";
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, @Nullable Void nothing) {
      if (types.isEmpty() && type.getModifiers().getFlags().contains(Modifier.PUBLIC)) {
        publicTypes.merge(packageName, 1, Integer::sum);
      }
      types.addLast(
          type.getSimpleName().isEmpty() ? "(anonymous)" : type.getSimpleName().toString());
      componentCounts.addLast(componentsOf(type));
      if (type.getKind() == Tree.Kind.RECORD) {
        components.put(name(), componentsOf(type));
      }
      super.visitClass(type, null);
      types.removeLast();
      componentCounts.removeLast();
      return null;
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, @Nullable Void nothing) {
      String name = name() + "." + method.getName();
      boolean constructor = method.getName().contentEquals("<init>");
      int count = method.getParameters().size();
      methodLines.merge(name, span(method), Math::max);
      // The canonical constructor of a record is covered by the limit on components.
      if (!constructor || count != componentCounts.getLast()) {
        parameters.merge(name, count, Math::max);
      }
      return super.visitMethod(method, null);
    }

    private void addName(String name) {
      String file = String.valueOf(Path.of(unit.getSourceFile().getName()).getFileName());
      names.computeIfAbsent(name, _ -> new TreeSet<>()).add(file);
    }

    @Override
    public @Nullable Void visitIdentifier(IdentifierTree identifier, @Nullable Void nothing) {
      addName(identifier.getName().toString());
      return super.visitIdentifier(identifier, null);
    }

    @Override
    public @Nullable Void visitMemberSelect(MemberSelectTree select, @Nullable Void nothing) {
      addName(select.getIdentifier().toString());
      return super.visitMemberSelect(select, null);
    }

    private String name() {
      return packageName + String.join(".", types);
    }

    private int span(MethodTree method) {
      var map = unit.getLineMap();
      long first = map.getLineNumber(positions.getStartPosition(unit, method));
      long last = map.getLineNumber(positions.getEndPosition(unit, method));
      return code.get(Math.toIntExact(first), Math.toIntExact(last + 1)).cardinality();
    }

    private static int componentsOf(ClassTree type) {
      if (type.getKind() != Tree.Kind.RECORD) {
        return -1;
      }
      var fields = new ArrayList<VariableTree>();
      for (Tree member : type.getMembers()) {
        if (member instanceof VariableTree field
            && !field.getModifiers().getFlags().contains(Modifier.STATIC)) {
          fields.add(field);
        }
      }
      return fields.size();
    }
  }
}
