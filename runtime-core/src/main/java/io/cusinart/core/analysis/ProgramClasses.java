package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.Field;
import java.net.URL;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The classes that were written together with a function, and their code. Not thread-safe.
 *
 * <p>These are the classes of its folder or its source files, and those below the same root
 * package, such as {@code com.acme}. A jar is no evidence, because it may include libraries.
 */
final class ProgramClasses {

  private static final List<String> PLATFORM =
      List.of("java.", "javax.", "jdk.", "sun.", "kotlin.");

  /** The prefixes that many projects have in common, so that the next name belongs to the root. */
  private static final Set<String> HOSTS =
      Set.of("com.github", "com.google", "io.cusinart", "io.github", "org.apache", "org.eclipse");

  /** The names below which builds usually relocate their libraries. */
  private static final List<String> RELOCATED =
      List.of(".shade.", ".shaded.", ".shadow.", ".relocated.", ".repackaged.", ".thirdparty.");

  private final ClassLoader loader;
  private final String root;

  /** Null if the function comes from a jar. */
  private final @Nullable String folder;

  private final Map<String, Optional<Class<?>>> loaded = new HashMap<>();
  private final Map<Class<?>, ClassModel> models = new HashMap<>();
  private final Map<MethodModel, MethodCode> methods = new HashMap<>();

  /** Creates the program of the class that declares a function. */
  ProgramClasses(Class<?> declaring) {
    this.loader =
        requireNonNullElse(declaring.getClassLoader(), ClassLoader.getSystemClassLoader());
    this.root = rootOf(declaring.getName());
    this.folder = folderOf(declaring);
  }

  /** Tests if a class belongs to Cusinart. Its samples and benchmarks are programs. */
  static boolean isRuntime(String name) {
    return name.startsWith("io.cusinart.")
        && !name.startsWith("io.cusinart.samples.")
        && !name.startsWith("io.cusinart.benchmarks.");
  }

  /** Tests if a class belongs to the JDK or to Kotlin's library. */
  static boolean isPlatform(String name) {
    for (String prefix : PLATFORM) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return name.startsWith("[");
  }

  private static String rootOf(String className) {
    String[] names = className.split("\\.", -1);
    int count = names.length > 3 && HOSTS.contains(String.join(".", names[0], names[1])) ? 3 : 2;
    return String.join(".", Arrays.copyOf(names, Math.min(count, names.length - 1)));
  }

  private static @Nullable String folderOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    URL location = source == null ? null : source.getLocation();
    String path = location == null ? "" : location.getPath();
    return path.endsWith(".java") || (path.endsWith("/") && !path.endsWith("!/")) ? path : null;
  }

  /** Returns the program's class with this internal name, without initializing it; else null. */
  @Nullable Class<?> find(String internalName) {
    Optional<Class<?>> known = loaded.get(internalName);
    if (known == null) {
      known = Optional.ofNullable(load(internalName.replace('/', '.')));
      loaded.put(internalName, known);
    }
    return known.orElse(null);
  }

  private @Nullable Class<?> load(String name) {
    if (isPlatform(name) || isRuntime(name) || (folder == null && !isBelowRoot(name))) {
      return null;
    }
    try {
      Class<?> type = Class.forName(name, false, loader);
      return contains(type) ? type : null;
    } catch (ClassNotFoundException | LinkageError _) { // an optional dependency
      return null;
    }
  }

  /** Tests if a class belongs to the program. */
  boolean contains(Class<?> type) {
    String name = type.getName();
    return !isPlatform(name)
        && !isRuntime(name)
        && (isBelowRoot(name) || (folder != null && folder.equals(folderOf(type))));
  }

  private boolean isBelowRoot(String name) {
    for (String each : RELOCATED) {
      if (name.contains(each)) {
        return false;
      }
    }
    return root.equals(rootOf(name));
  }

  /**
   * Returns the class file of one of the program's classes.
   *
   * @throws UncheckedIOException if it has none, like a generated class
   */
  ClassModel modelOf(Class<?> type) {
    ClassModel model = models.get(type);
    if (model == null) {
      model = ClassFile.of().parse(read(type));
      models.put(type, model);
    }
    return model;
  }

  private byte[] read(Class<?> type) {
    String file = "/".concat(type.getName().replace('.', '/')).concat(".class");
    // The loader of a source program holds this lock while it compiles.
    synchronized (loader) {
      try (InputStream in = type.getResourceAsStream(file)) {
        if (in == null) {
          throw new IOException(file);
        }
        return in.readAllBytes();
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** Returns a method that a class of the program declares with a body; else null. */
  @Nullable MethodCode declared(Class<?> type, String name, String descriptor) {
    for (MethodModel each : modelOf(type).methods()) {
      if (each.methodName().equalsString(name) && each.methodType().equalsString(descriptor)) {
        if (each.code().isPresent() && !methods.containsKey(each)) {
          methods.put(each, new MethodCode(type, each));
        }
        return methods.get(each);
      }
    }
    return null;
  }

  /** Returns the program's method that a class declares or inherits; null if it may be another. */
  @Nullable MethodCode resolve(Class<?> type, String name, String descriptor) {
    Class<?> each = type;
    for (; each != null && contains(each); each = each.getSuperclass()) {
      MethodCode method = declared(each, name, descriptor);
      if (method != null) {
        return method;
      }
    }
    boolean mayInherit = each != null && each != Object.class && each != Record.class;
    return mayInherit ? null : defaultMethodOf(type, name, descriptor);
  }

  private @Nullable MethodCode defaultMethodOf(Class<?> type, String name, String descriptor) {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Class<?> parent : each.getInterfaces()) {
        MethodCode method = contains(parent) ? resolve(parent, name, descriptor) : null;
        if (method != null) {
          return method;
        }
      }
    }
    return null;
  }

  /**
   * Returns the program's field that a class declares or inherits, if it can be read; else null.
   */
  @Nullable Field fieldOf(@Nullable Class<?> type, String name) {
    for (Class<?> each = type; each != null && contains(each); each = each.getSuperclass()) {
      for (FieldModel field : modelOf(each).fields()) {
        if (field.fieldName().equalsString(name)) {
          return Fields.declared(each, name);
        }
      }
    }
    return null;
  }
}
