package io.cusinart.core.code;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.core.code.environment.ConfigCalls;
import io.cusinart.core.code.environment.EnvironmentCalls;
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
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.ConstantPool;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a class of a shipped build call {@link ProgramCalls} wherever it uses a method of the JDK
 * that ends the JVM, or whose effect lasts until then. The JDK offers no other way to tell which of
 * several programs in one JVM a process, a temporary file or a shutdown hook belongs to. Calls that
 * would configure the node's Logback are changed too, see {@link BuildLogging}, and so are those
 * that use properties and variables, see {@link EnvironmentCalls}. Stateless.
 */
final class CallSiteRewriter {

  private enum Change {
    /** Passes the result of the call to {@link ProgramCalls#track}. */
    TRACK_RESULT,
    /** Calls the static method of the same name instead, with the receiver as first argument. */
    REDIRECT,
    /** Like {@link #REDIRECT}, but also in method references. */
    REDIRECT_ALL,
    /** Like {@link #REDIRECT_ALL}, but to {@link EnvironmentCalls}. */
    REDIRECT_TO_ENVIRONMENT,
    /** Redirects calls to {@link ConfigCalls}, and references to methods without parameters. */
    REDIRECT_TO_CONFIG,
    /** Redirects the call to {@link EnvironmentCalls}, and tracks its result. */
    EXEC,
    /** Passes the new object to {@link EnvironmentCalls#addVariables}. For one argument. */
    ADD_VARIABLES,
    /** Passes the argument through {@link ProgramCalls#nativeLibrary}. */
    MAP_LIBRARY,
    /**
     * Passes the receiver through {@link ProgramCalls#logging}, and calls {@link
     * ProgramCalls#applyLogging} afterwards. For at most one argument.
     */
    MAP_LOGGING_RECEIVER,
    /** Calls {@link ProgramCalls#applyLogging} afterwards. */
    APPLY_LOGGING,
    /** Passes the result through {@link ProgramCalls#logging}, in classes that use Logback. */
    MAP_LOGGING_RESULT
  }

  private record Rule(String owner, Set<String> methods, Change change) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "java/lang/ProcessBuilder", Set.of("start", "startPipeline"), Change.TRACK_RESULT),
          new Rule("java/lang/ProcessBuilder", Set.of(INIT_NAME), Change.ADD_VARIABLES),
          new Rule("java/lang/Runtime", Set.of("exec"), Change.EXEC),
          new Rule(
              "java/lang/System",
              Set.of(
                  "getProperty",
                  "setProperty",
                  "clearProperty",
                  "getProperties",
                  "setProperties",
                  "getenv"),
              Change.REDIRECT_TO_ENVIRONMENT),
          new Rule("java/lang/Boolean", Set.of("getBoolean"), Change.REDIRECT_TO_ENVIRONMENT),
          new Rule("java/lang/Integer", Set.of("getInteger"), Change.REDIRECT_TO_ENVIRONMENT),
          new Rule("java/lang/Long", Set.of("getLong"), Change.REDIRECT_TO_ENVIRONMENT),
          new Rule(
              "com/typesafe/config/ConfigFactory",
              Set.of(
                  "load",
                  "defaultOverrides",
                  "systemProperties",
                  "systemEnvironment",
                  "systemEnvironmentOverrides",
                  "invalidateCaches"),
              Change.REDIRECT_TO_CONFIG),
          new Rule("com/typesafe/config/Config", Set.of("resolve"), Change.REDIRECT_TO_CONFIG),
          new Rule("java/io/File", Set.of("createTempFile"), Change.TRACK_RESULT),
          new Rule(
              "java/nio/file/Files",
              Set.of("createTempFile", "createTempDirectory", "list"),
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
          new Rule("java/lang/System", Set.of("exit"), Change.REDIRECT_ALL),
          new Rule("java/lang/Runtime", Set.of("exit", "halt"), Change.REDIRECT_ALL),
          new Rule("java/lang/System", Set.of("load"), Change.MAP_LIBRARY),
          new Rule("java/lang/Runtime", Set.of("load"), Change.MAP_LIBRARY),
          new Rule(
              "org/slf4j/LoggerFactory", Set.of("getILoggerFactory"), Change.MAP_LOGGING_RESULT),
          new Rule(
              "ch/qos/logback/classic/LoggerContext",
              Set.of("reset", "stop"),
              Change.MAP_LOGGING_RECEIVER),
          new Rule(
              "ch/qos/logback/classic/joran/JoranConfigurator",
              Set.of("doConfigure"),
              Change.APPLY_LOGGING),
          new Rule(
              "ch/qos/logback/classic/Logger",
              Set.of(
                  "getLoggerContext",
                  "setLevel",
                  "setAdditive",
                  "addAppender",
                  "getAppender",
                  "iteratorForAppenders",
                  "detachAppender",
                  "detachAndStopAllAppenders"),
              Change.MAP_LOGGING_RECEIVER));

  private static final ClassDesc CALLS = ClassDesc.of(ProgramCalls.class.getName());
  private static final ClassDesc ENVIRONMENT = ClassDesc.of(EnvironmentCalls.class.getName());
  private static final ClassDesc CONFIG = ClassDesc.of(ConfigCalls.class.getName());

  private CallSiteRewriter() {}

  /** Returns the changed class file, or the argument itself if it has no such call. */
  static byte[] rewrite(byte[] classFile) {
    if (!mayHaveCall(new String(classFile, ISO_8859_1))) {
      return classFile;
    }
    try {
      // The changes keep the stack as it is at every branch, so the old stack maps stay valid.
      // Computing new ones would have to load other classes. Widening a jump would add a branch
      // target without a stack map, so such a class stays as it is.
      var format =
          ClassFile.of(
              ClassFile.StackMapsOption.DROP_STACK_MAPS,
              ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS);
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
        .anyMatch(each -> isChangedCall(each) || hasChangedReference(each));
  }

  private static boolean isChangedCall(CodeElement element) {
    // The receiver of a call with super cannot be replaced.
    return element instanceof InvokeInstruction call
        && changeOf(call.method())
            .filter(each ->
                each != Change.MAP_LOGGING_RECEIVER || call.opcode() != Opcode.INVOKESPECIAL)
            .isPresent();
  }

  private static boolean hasChangedReference(CodeElement element) {
    return element instanceof InvokeDynamicInstruction site
        && argumentsOf(site).stream().anyMatch(CallSiteRewriter::isChangedReference);
  }

  private static List<LoadableConstantEntry> argumentsOf(InvokeDynamicInstruction site) {
    return site.invokedynamic().bootstrap().arguments();
  }

  private static boolean isChangedReference(LoadableConstantEntry constant) {
    return replacementOf(constant).isPresent();
  }

  /** Returns the method that a reference is redirected to. */
  private static Optional<ConstantDesc> replacementOf(LoadableConstantEntry constant) {
    if (!(constant instanceof MethodHandleEntry handle)) {
      return Optional.empty();
    }
    String name = handle.reference().name().stringValue();
    return changeOf(handle.reference())
        .map(change ->
            switch (change) {
              case REDIRECT_ALL -> staticMethod(CALLS, name, handle);
              case REDIRECT_TO_ENVIRONMENT, EXEC -> staticMethod(ENVIRONMENT, name, handle);
              case ADD_VARIABLES -> staticMethod(ENVIRONMENT, "newProcessBuilder", handle);
              case REDIRECT_TO_CONFIG ->
                  handle.asSymbol().invocationType().parameterCount() == 0
                      ? staticMethod(CONFIG, name, handle)
                      : null;
              default -> null;
            });
  }

  private static ConstantDesc staticMethod(
      ClassDesc owner, String name, MethodHandleEntry replaced) {
    return MethodHandleDesc.ofMethod(
        DirectMethodHandleDesc.Kind.STATIC, owner, name, replaced.asSymbol().invocationType());
  }

  private static Optional<Change> changeOf(MemberRefEntry call) {
    return RULES.stream()
        .filter(rule -> call.owner().name().equalsString(rule.owner()))
        .filter(rule -> rule.methods().contains(call.name().stringValue()))
        .map(Rule::change)
        .filter(change -> change != Change.MAP_LOGGING_RESULT || usesLogback(call.constantPool()))
        .findFirst();
  }

  /** A class that knows only SLF4J wants the factory for its loggers, which must be the node's. */
  private static boolean usesLogback(ConstantPool constants) {
    for (PoolEntry each : constants) {
      if (each instanceof ClassEntry type && type.asInternalName().startsWith("ch/qos/logback/")) {
        return true;
      }
    }
    return false;
  }

  private static void rewriteMethod(MethodBuilder method, MethodElement element) {
    if (element instanceof CodeModel code) {
      method.withCode(builder -> {
        reserveLocals(builder, ((CodeAttribute) code).maxLocals());
        code.forEach(each -> rewriteElement(builder, each));
        code.findAttribute(Attributes.stackMapTable()).ifPresent(builder::with);
      });
    } else {
      method.with(element);
    }
  }

  /**
   * Keeps the number of local variables. The builder counts only the slots that instructions use,
   * but the debug tables and stack maps of compilers such as Clojure's may name more.
   */
  private static void reserveLocals(CodeBuilder code, int maxLocals) {
    int firstAfterParameters = code.allocateLocal(TypeKind.REFERENCE);
    if (firstAfterParameters < maxLocals) {
      code.aconst_null().astore(maxLocals - 1);
    }
  }

  private static void rewriteElement(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeInstruction call && isChangedCall(call)) {
      switch (changeOf(call.method()).orElseThrow()) {
        case TRACK_RESULT -> trackResult(code.with(call));
        case REDIRECT, REDIRECT_ALL -> redirect(code, call, CALLS);
        case REDIRECT_TO_ENVIRONMENT -> redirect(code, call, ENVIRONMENT);
        case REDIRECT_TO_CONFIG -> {
          int count = staticTypeOf(call).parameterCount();
          code.invokestatic(
              CONFIG,
              call.name().stringValue(),
              MethodTypeDesc.of(
                  call.typeSymbol().returnType(), Collections.nCopies(count, CD_Object)));
        }
        case EXEC -> trackResult(redirect(code, call, ENVIRONMENT));
        case ADD_VARIABLES ->
            code.dup2()
                .with(call)
                .pop()
                .invokestatic(
                    ENVIRONMENT,
                    "addVariables",
                    MethodTypeDesc.of(CD_void, call.owner().asSymbol()));
        case MAP_LIBRARY ->
            code.invokestatic(CALLS, "nativeLibrary", MethodTypeDesc.of(CD_String, CD_String))
                .with(call);
        case MAP_LOGGING_RECEIVER -> {
          if (call.typeSymbol().parameterCount() == 0) {
            mapLogging(code, call.owner().asSymbol()).with(call);
          } else {
            mapLogging(code.swap(), call.owner().asSymbol()).swap().with(call);
          }
          code.invokestatic(CALLS, "applyLogging", MTD_void);
        }
        case APPLY_LOGGING -> code.with(call).invokestatic(CALLS, "applyLogging", MTD_void);
        case MAP_LOGGING_RESULT -> mapLogging(code.with(call), call.typeSymbol().returnType());
      }
    } else if (element instanceof InvokeDynamicInstruction site && hasChangedReference(site)) {
      code.invokedynamic(
          DynamicCallSiteDesc.of(
              site.bootstrapMethod(),
              site.name().stringValue(),
              site.typeSymbol(),
              argumentsOf(site).stream()
                  .map(each -> replacementOf(each).orElseGet(each::constantValue))
                  .toArray(ConstantDesc[]::new)));
    } else {
      code.with(element);
    }
  }

  private static CodeBuilder mapLogging(CodeBuilder code, ClassDesc type) {
    return code.invokestatic(CALLS, "logging", MethodTypeDesc.of(CD_Object, CD_Object))
        .checkcast(type);
  }

  private static void trackResult(CodeBuilder code) {
    code.dup().invokestatic(CALLS, "track", MethodTypeDesc.of(CD_void, CD_Object));
  }

  private static CodeBuilder redirect(CodeBuilder code, InvokeInstruction call, ClassDesc target) {
    return code.invokestatic(target, call.name().stringValue(), staticTypeOf(call));
  }

  private static MethodTypeDesc staticTypeOf(InvokeInstruction call) {
    return call.opcode() == Opcode.INVOKESTATIC
        ? call.typeSymbol()
        : call.typeSymbol().insertParameterTypes(0, call.owner().asSymbol());
  }
}
