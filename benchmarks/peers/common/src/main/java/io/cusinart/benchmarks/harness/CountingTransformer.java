package io.cusinart.benchmarks.harness;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes each basic block of a retransformed class add its length to {@link BytecodeCounters}. Only
 * one thread may retransform classes.
 */
final class CountingTransformer implements ClassFileTransformer {

  private static final ClassDesc COUNTERS = ClassDesc.of(BytecodeCounters.class.getName());
  private static final MethodTypeDesc ADD = MethodTypeDesc.ofDescriptor("(II)V");

  /** Computing new stack map frames would load classes, so the old frames are copied. */
  private static final ClassFile CLASS_FILES =
      ClassFile.of(
          ClassFile.StackMapsOption.DROP_STACK_MAPS,
          ClassFile.DebugElementsOption.DROP_DEBUG,
          ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS);

  private final List<String> methods = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  /**
   * Returns the name of each counter's method.
   *
   * @throws MeasurementFailure if a class is not counted
   */
  List<String> methods() {
    if (!failures.isEmpty()) {
      throw new MeasurementFailure("these classes could not be instrumented: " + failures);
    }
    return List.copyOf(methods);
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      String name,
      @Nullable Class<?> loaded,
      ProtectionDomain domain,
      byte[] bytes) {
    try {
      return loaded == null ? null : instrument(loaded.getName(), bytes);
    } catch (IllegalArgumentException | IndexOutOfBoundsException tooLarge) {
      // The JVM ignores a transformer's exceptions.
      failures.add(name + ": " + tooLarge);
      return null;
    }
  }

  byte[] instrument(String className, byte[] bytes) {
    return CLASS_FILES.transformClass(
        CLASS_FILES.parse(bytes),
        ClassTransform.transformingMethods(
            method -> !method.methodName().equalsString("<clinit>"),
            (method, element) -> {
              if (element instanceof CodeModel code) {
                int counter = Objects.checkIndex(methods.size(), BytecodeCounters.MAX_METHODS);
                methods.add(
                    className + "." + code.parent().orElseThrow().methodName().stringValue());
                method.transformCode(code, new BasicBlocks(counter, code));
              } else {
                method.with(element);
              }
            }));
  }

  /** Counts at the end of each basic block, which leaves the stack map frames valid. */
  private static final class BasicBlocks implements CodeTransform {

    private final int counter;
    private final CodeModel original;
    private int uncounted;

    BasicBlocks(int counter, CodeModel original) {
      this.counter = counter;
      this.original = original;
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      if (element instanceof Instruction) {
        uncounted++;
      }
      if (uncounted > 0 && endsBlock(element)) {
        code.loadConstant(counter).loadConstant(uncounted).invokestatic(COUNTERS, "add", ADD);
        uncounted = 0;
      }
      code.with(element);
    }

    private static boolean endsBlock(CodeElement element) {
      return element instanceof LabelTarget
          || element instanceof BranchInstruction
          || element instanceof ReturnInstruction
          || element instanceof ThrowInstruction
          || element instanceof TableSwitchInstruction
          || element instanceof LookupSwitchInstruction;
    }

    @Override
    public void atEnd(CodeBuilder code) {
      original
          .findAttribute(Attributes.stackMapTable())
          .ifPresent(frames -> code.with(StackMapTableAttribute.of(frames.entries())));
    }
  }
}
