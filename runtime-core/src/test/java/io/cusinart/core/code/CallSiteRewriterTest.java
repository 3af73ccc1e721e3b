package io.cusinart.core.code;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Label;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Valid methods that javac does not write must stay valid for the JVM. */
@Tag("pure")
final class CallSiteRewriterTest {

  private static final String NAME = "Generated";
  private static final ClassDesc SYSTEM = ClassDesc.of("java.lang.System");
  private static final ClassDesc BUILDER = ClassDesc.of("java.lang.ProcessBuilder");
  private static final MethodTypeDesc TAKES_INT = MethodTypeDesc.of(CD_void, CD_int);

  private static final class Loader extends ClassLoader {
    Loader(byte[] classFile) {
      super(CallSiteRewriterTest.class.getClassLoader());
      var _ = defineClass(NAME, classFile, 0, classFile.length);
    }
  }

  private static byte[] classWith(ClassFile format, Consumer<CodeBuilder> body) {
    return format.build(
        ClassDesc.of(NAME),
        type -> type.withMethodBody("run", TAKES_INT, ClassFile.ACC_STATIC, body));
  }

  /** Rewrites a class, and lets the JVM verify it before and afterwards. */
  private static byte[] rewriteAndVerify(byte[] original) throws ClassNotFoundException {
    byte[] rewritten = CallSiteRewriter.rewrite(original);
    for (byte[] each : List.of(original, rewritten)) {
      var _ = Class.forName(NAME, true, new Loader(each));
    }
    return rewritten;
  }

  @Test
  void variableThatOnlyTheDebugTableNamesKeepsItsSlot() throws ClassNotFoundException {
    byte[] original =
        classWith(
            ClassFile.of(),
            code ->
                code.localVariable(7, "unused", CD_Object, code.startLabel(), code.endLabel())
                    .iload(0)
                    .invokestatic(SYSTEM, "exit", TAKES_INT)
                    .return_());
    // The builder has counted one slot. The limits are followed by the length and the first byte.
    byte[] header = {0, 1, 0, 1, 0, 0, 0, 5, 0x1a};
    int start = new String(original, ISO_8859_1).indexOf(new String(header, ISO_8859_1));
    original[start + 3] = 8;

    assertThat(rewriteAndVerify(original)).isNotEqualTo(original);
  }

  @Test
  void unreachableCodeKeepsItsStack() throws ClassNotFoundException {
    byte[] original =
        classWith(
            ClassFile.of(
                ClassFile.StackMapsOption.DROP_STACK_MAPS, ClassFile.DeadCodeOption.KEEP_DEAD_CODE),
            code -> {
              code.iload(0).invokestatic(SYSTEM, "exit", TAKES_INT).return_();
              Label unreachable = code.newBoundLabel();
              code.lconst_0().lconst_0().return_();
              code.with(
                  StackMapTableAttribute.of(
                      List.of(StackMapFrameInfo.of(unreachable, List.of(), List.of()))));
            });

    assertThat(rewriteAndVerify(original)).isNotEqualTo(original);
  }

  @Test
  void methodWhoseJumpWouldBecomeTooLongStaysAsItIs() throws ClassNotFoundException {
    byte[] original =
        classWith(
            ClassFile.of(),
            code -> {
              Label end = code.newLabel();
              code.iload(0).ifeq(end).aconst_null();
              code.invokevirtual(
                  BUILDER, "start", MethodTypeDesc.of(ClassDesc.of("java.lang.Process")));
              code.pop();
              for (int distance = 8; distance < Short.MAX_VALUE; distance++) {
                code.nop();
              }
              code.labelBinding(end).return_();
            });

    assertThat(rewriteAndVerify(original)).isEqualTo(original);
  }
}
