package io.cusinart.state;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** Loads a copy of this module's classes that counts the branches it executes. Not thread-safe. */
public final class BranchCounts extends ClassLoader {

  /** The number of times that each call is made. */
  public static final int ROUNDS = 50;

  private static final ThreadLocal<long[]> BRANCHES = ThreadLocal.withInitial(() -> new long[1]);

  private BranchCounts() {
    super(BranchCounts.class.getClassLoader());
  }

  /** Called before each branch. */
  public static void countBranch() {
    BRANCHES.get()[0]++;
  }

  /**
   * Returns the most branches that each call takes in any round but the first, which builds the
   * indexes.
   *
   * @param calls creates named calls for a bucket of a given size. Each receives the number of its
   *     round
   */
  public static Map<String, Long> measure(
      Class<? extends IntFunction<Map<String, IntConsumer>>> calls, int size)
      throws ReflectiveOperationException {
    var constructor = new BranchCounts().loadClass(calls.getName()).getDeclaredConstructor();
    constructor.setAccessible(true);
    @SuppressWarnings("unchecked") // It is a copy of the given class.
    var copy = (IntFunction<Map<String, IntConsumer>>) constructor.newInstance();
    var named = new TreeMap<>(copy.apply(size));
    var most = new TreeMap<String, Long>();
    for (int round = 0; round < ROUNDS; round++) {
      for (Map.Entry<String, IntConsumer> call : named.entrySet()) {
        BRANCHES.remove();
        call.getValue().accept(round);
        most.merge(call.getKey(), round == 0 ? 0 : BRANCHES.get()[0], Math::max);
      }
    }
    return most;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith("io.cusinart.state.") || name.equals(BranchCounts.class.getName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      byte[] bytes = addCounting(Objects.requireNonNull(in, name).readAllBytes());
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException failed) {
      throw new ClassNotFoundException(name, failed);
    }
  }

  private byte[] addCounting(byte[] original) {
    CodeTransform counting =
        (code, element) -> {
          if (element instanceof BranchInstruction) {
            code.invokestatic(
                ClassDesc.of(BranchCounts.class.getName()), "countBranch", ConstantDescs.MTD_void);
          }
          code.with(element);
        };
    var files =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(this)));
    return files.transformClass(
        files.parse(original), ClassTransform.transformingMethodBodies(counting));
  }
}
