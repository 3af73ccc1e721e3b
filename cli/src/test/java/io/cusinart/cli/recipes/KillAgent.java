package io.cusinart.cli.recipes;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Field;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that sends SIGKILL to its own worker when a thread enters a {@link KillPoint}. It is
 * attached to running workers, so that neither their options nor the submitted program differ from
 * a user's. The workers count their calls in a shared folder, and only one of them dies.
 * Thread-safe.
 */
public final class KillAgent implements ClassFileTransformer {

  /** The symbolic link in the folder whose target is the process id of the killed worker. */
  static final String VICTIM = "victim";

  /** Receives the folder and the fatal call at the start of each instrumented method. */
  public static final ObjIntConsumer<String> ON_CALL =
      (folder, fatalCall) -> {
        try {
          onCall(folder, fatalCall);
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      };

  private final String type;
  private final String method;
  private final int call;
  private final String folder;

  private KillAgent(String[] arguments) {
    type = arguments[0];
    method = arguments[1];
    call = Integer.parseInt(arguments[2]);
    folder = arguments[3];
  }

  /** Takes the class, the method, the call and the folder, separated by commas. */
  public static void agentmain(String arguments, Instrumentation jvm)
      throws UnmodifiableClassException {
    var agent = new KillAgent(arguments.split(",", 4));
    jvm.addTransformer(agent, true);
    for (Class<?> loaded : jvm.getAllLoadedClasses()) {
      if (loaded.getName().equals(agent.type)) {
        jvm.retransformClasses(loaded);
      }
    }
  }

  private static void onCall(String folder, int fatalCall) throws IOException {
    if (hasVictim(folder)
        || Files.size(Files.write(Path.of(folder, "calls"), new byte[1], CREATE, APPEND))
            < fatalCall) {
      return;
    }
    String pid = Long.toString(ProcessHandle.current().pid());
    try {
      Files.createSymbolicLink(Path.of(folder, VICTIM), Path.of(pid));
    } catch (FileAlreadyExistsException _) {
      return; // Another thread or worker was first.
    }
    new ProcessBuilder("sh", "-c", "kill -9 " + pid).start().onExit().join();
  }

  static boolean hasVictim(String folder) {
    return Files.exists(Path.of(folder, VICTIM), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> redefined,
      @Nullable ProtectionDomain domain,
      byte[] bytes) {
    if (loader == null || !type.replace('.', '/').equals(name) || hasVictim(folder)) {
      return null;
    }
    var hierarchy =
        ClassHierarchyResolver.defaultResolver()
            .orElse(ClassHierarchyResolver.ofResourceParsing(loader));
    var format = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(hierarchy));
    return format.transformClass(
        format.parse(bytes),
        ClassTransform.transformingMethodBodies(this::matches, new Prologue()));
  }

  private boolean matches(MethodModel candidate) {
    return candidate.methodName().stringValue().startsWith(method)
        && !candidate.flags().has(AccessFlag.BRIDGE);
  }

  /** Calls {@link #ON_CALL} by reflection, because shipped code cannot see the classes of tests. */
  private final class Prologue implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      ClassDesc loader = ClassDesc.of(ClassLoader.class.getName());
      ClassDesc field = ClassDesc.of(Field.class.getName());
      ClassDesc consumer = ClassDesc.of(ObjIntConsumer.class.getName());
      code.invokestatic(loader, "getSystemClassLoader", MethodTypeDesc.of(loader))
          .loadConstant(KillAgent.class.getName())
          .invokevirtual(loader, "loadClass", MethodTypeDesc.of(CD_Class, CD_String))
          .loadConstant("ON_CALL")
          .invokevirtual(CD_Class, "getField", MethodTypeDesc.of(field, CD_String))
          .aconst_null()
          .invokevirtual(field, "get", MethodTypeDesc.of(CD_Object, CD_Object))
          .checkcast(consumer)
          .loadConstant(folder)
          .loadConstant(call)
          .invokeinterface(consumer, "accept", MethodTypeDesc.of(CD_void, CD_Object, CD_int));
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }
}
