package io.cusinart.core.internal.code;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a class of a shipped build call {@link ProgramCalls} wherever it uses a method of the JDK
 * whose effect lasts until the JVM exits. The JDK offers no other way to tell which of several
 * programs in one JVM a process, a temporary file or a shutdown hook belongs to. Stateless.
 */
final class CallSiteRewriter {

  private enum Change {
    /** Passes the result of the call to {@link ProgramCalls#track}. */
    TRACK_RESULT,
    /** Calls the static method of the same name instead, with the receiver as first argument. */
    REDIRECT,
    /** Passes the argument through {@link ProgramCalls#nativeLibrary}. */
    MAP_LIBRARY
  }

  private record Rule(String owner, Set<String> methods, Change change) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "java/lang/ProcessBuilder", Set.of("start", "startPipeline"), Change.TRACK_RESULT),
          new Rule("java/lang/Runtime", Set.of("exec"), Change.TRACK_RESULT),
          new Rule("java/io/File", Set.of("createTempFile"), Change.TRACK_RESULT),
          new Rule(
              "java/nio/file/Files",
              Set.of("createTempFile", "createTempDirectory"),
              Change.TRACK_RESULT),
          new Rule(
              "java/util/concurrent/Executors",
              Set.of(
                  "newFixedThreadPool",
                  "newCachedThreadPool",
                  "newSingleThreadExecutor",
                  "newScheduledThreadPool",
                  "newSingleThreadScheduledExecutor",
                  "newWorkStealingPool"),
              Change.TRACK_RESULT),
          new Rule("java/io/File", Set.of("deleteOnExit"), Change.REDIRECT),
          new Rule(
              "java/lang/Runtime",
              Set.of("addShutdownHook", "removeShutdownHook"),
              Change.REDIRECT),
          new Rule("java/lang/System", Set.of("load"), Change.MAP_LIBRARY),
          new Rule("java/lang/Runtime", Set.of("load"), Change.MAP_LIBRARY));

  private static final ClassDesc CALLS = ClassDesc.of(ProgramCalls.class.getName());

  private CallSiteRewriter() {}

  /** Returns the changed class file, or the argument itself if it has no such call. */
  static byte[] rewrite(byte[] classFile) {
    if (!mayHaveCall(new String(classFile, ISO_8859_1))) {
      return classFile;
    }
    try {
      // The changes keep the stack as it is at every branch, so the old stack maps stay valid.
      // Computing new ones would have to load other classes.
      var format = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);
      ClassModel model = format.parse(classFile);
      return model.methods().stream().anyMatch(CallSiteRewriter::hasCall)
          ? format.transformClass(
              model,
              ClassTransform.transformingMethods(
                  CallSiteRewriter::hasCall, CallSiteRewriter::rewriteMethod))
          : classFile;
    } catch (IllegalArgumentException _) {
      // The JVM reports a malformed class in its own words.
      return classFile;
    }
  }

  /** Searches the constant pool as text, which is much faster than parsing the class. */
  private static boolean mayHaveCall(String classFile) {
    for (Rule rule : RULES) {
      if (classFile.contains(constant(rule.owner()))
          && rule.methods().stream().anyMatch(name -> classFile.contains(constant(name)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns a short name as the constant pool stores it, after the last byte of its length. */
  private static String constant(String name) {
    return (char) name.length() + name;
  }

  private static boolean hasCall(MethodModel method) {
    return method.code().stream()
        .flatMap(CodeModel::elementStream)
        .anyMatch(each -> each instanceof InvokeInstruction call && changeOf(call).isPresent());
  }

  private static Optional<Change> changeOf(InvokeInstruction call) {
    return RULES.stream()
        .filter(rule -> call.owner().name().equalsString(rule.owner()))
        .filter(rule -> rule.methods().contains(call.name().stringValue()))
        .map(Rule::change)
        .findFirst();
  }

  private static void rewriteMethod(MethodBuilder method, MethodElement element) {
    if (element instanceof CodeModel code) {
      method.withCode(builder -> {
        code.forEach(each -> rewriteElement(builder, each));
        code.findAttribute(Attributes.stackMapTable()).ifPresent(builder::with);
      });
    } else {
      method.with(element);
    }
  }

  private static void rewriteElement(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeInstruction call && changeOf(call).isPresent()) {
      switch (changeOf(call).get()) {
        case TRACK_RESULT ->
            code.with(call)
                .dup()
                .invokestatic(CALLS, "track", MethodTypeDesc.of(CD_void, CD_Object));
        case REDIRECT ->
            code.invokestatic(
                CALLS,
                call.name().stringValue(),
                call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol()));
        case MAP_LIBRARY ->
            code.invokestatic(CALLS, "nativeLibrary", MethodTypeDesc.of(CD_String, CD_String))
                .with(call);
      }
    } else {
      code.with(element);
    }
  }
}
