package io.cusinart.core.code;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes and resources that compiled code loads by name. The Java launcher finds them in the
 * source tree while the program runs, but a build must be complete before it is shipped. Not
 * thread-safe.
 */
public final class LookupsByName {
  private static final Set<String> CLASS_METHODS =
      Set.of(
          "java/lang/Class.forName",
          "java/lang/ClassLoader.loadClass",
          "java/lang/invoke/MethodHandles$Lookup.findClass");

  private static final Set<String> RESOURCE_METHODS =
      Set.of(
          "java/lang/Class.getResource",
          "java/lang/Class.getResourceAsStream",
          "java/lang/ClassLoader.getResource",
          "java/lang/ClassLoader.getResourceAsStream",
          "java/lang/ClassLoader.getResources",
          "java/lang/ClassLoader.resources");

  /** Derives the names of its resources from the locale. */
  private static final String BUNDLE_METHOD = "java/util/ResourceBundle.getBundle";

  private final SortedSet<String> classes = new TreeSet<>();
  private final SortedSet<String> resources = new TreeSet<>();
  private boolean computesClassNames;
  private boolean computesResourceNames;

  private LookupsByName() {}

  /** Reads the class files in a folder. */
  public static LookupsByName in(Path folder) throws IOException {
    var lookups = new LookupsByName();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        ClassModel type = ClassFile.of().parse(file);
        for (MethodModel method : type.methods()) {
          method.code().ifPresent(code -> lookups.scan(type, code));
        }
      }
    }
    return lookups;
  }

  private void scan(ClassModel caller, CodeModel code) {
    String constant = null;
    for (CodeElement element : code) {
      if (element instanceof InvokeInstruction call) {
        add(caller, call.owner().asInternalName() + "." + call.name().stringValue(), constant);
      }
      if (element instanceof Instruction) {
        constant =
            element instanceof ConstantInstruction load
                    && load.constantValue() instanceof String text
                ? text
                : null;
      }
    }
  }

  /**
   * Notes a call.
   *
   * @param name its last argument, if that is a string constant
   */
  private void add(ClassModel caller, String method, @Nullable String name) {
    if (name == null || method.equals(BUNDLE_METHOD)) {
      computesClassNames |= CLASS_METHODS.contains(method);
      computesResourceNames |= RESOURCE_METHODS.contains(method) || method.equals(BUNDLE_METHOD);
    } else if (CLASS_METHODS.contains(method)) {
      classes.add(name);
    } else if (RESOURCE_METHODS.contains(method)) {
      String callerName = caller.thisClass().asInternalName();
      boolean inPackage = method.startsWith("java/lang/Class.") && !name.startsWith("/");
      resources.add(
          inPackage
              ? callerName.substring(0, callerName.lastIndexOf('/') + 1) + name
              : name.replaceFirst("^/", ""));
    }
  }

  /** Returns the binary names of the classes whose names are constants. */
  public List<String> classes() {
    return List.copyOf(classes);
  }

  /** Returns the resources whose names are constants, relative to the root of the class path. */
  public List<String> resources() {
    return List.copyOf(resources);
  }

  /** Tests if the name of some class is not a constant. */
  public boolean computesClassNames() {
    return computesClassNames;
  }

  /** Tests if the name of some resource is not a constant. */
  public boolean computesResourceNames() {
    return computesResourceNames;
  }
}
