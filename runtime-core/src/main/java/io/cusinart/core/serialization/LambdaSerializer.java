package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.cusinart.core.serialization.ClassPolicy.Decision;
import java.io.Serializable;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a lambda or method reference by its {@link SerializedLambda}, which the compiler
 * generates for lambdas of a Serializable type. Java serialization is not used otherwise: Kryo
 * writes the bytes, and captured values are checked like all others.
 *
 * <p>A lambda is recreated by the class that declares it, through a private method that the
 * compiler has generated there. That method creates only lambdas declared in its own class, so a
 * message can only select one of the application's lambdas, and can neither contain code nor call
 * other code. Not thread-safe.
 */
final class LambdaSerializer extends Serializer<Object> {

  private static final int MAX_CAPTURED = 255;

  /** The initial size of the buffer for the names of a lambda. */
  private static final int HEADER_BYTES = 512;

  /** Functional interfaces of the JDK outside the package {@code java.util.function}. */
  private static final Set<String> JDK_INTERFACES =
      Set.of("java/lang/Runnable", "java/util/concurrent/Callable", "java/util/Comparator");

  private final ObjectPath path;
  private final WireClasses classes;
  private final ClassPolicy policy;
  private final Map<Class<?>, Shape> shapes = new HashMap<>();

  private @Nullable Header lastHeader;
  private @Nullable Method lastFactory;

  /** The names that identify a lambda within its class, and their encoding. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Header(
      byte[] encoded, BiFunction<Class<?>, @Nullable Object[], SerializedLambda> form) {}

  /** The parts of the encoding that all lambdas of one class have in common. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Shape(
      Method writeReplace,
      Class<?> capturingClass,
      byte[] header,
      List<ComponentSerializer> variables) {}

  LambdaSerializer(ObjectPath path, WireClasses classes, ClassPolicy policy) {
    this.path = path;
    this.classes = classes;
    this.policy = policy;
  }

  @Override
  public void write(Kryo kryo, Output output, Object lambda) {
    Shape shape = shapes.get(lambda.getClass());
    if (shape == null) {
      shape = shapeOf(lambda);
      shapes.put(lambda.getClass(), shape);
    }
    SerializedLambda form = serializedFormOf(lambda, shape.writeReplace());
    checkThis(form, shape.capturingClass());
    classes.writeCapturingClass(output, shape.capturingClass());
    output.writeBytes(shape.header());
    output.writeVarInt(form.getCapturedArgCount(), true);
    for (int i = 0; i < form.getCapturedArgCount(); i++) {
      path.enter("captured", i);
      shape.variables().get(i).write(kryo, output, form.getCapturedArg(i));
      path.leave();
    }
  }

  private Shape shapeOf(Object lambda) {
    Method writeReplace = writeReplaceOf(lambda);
    SerializedLambda form = serializedFormOf(lambda, writeReplace);
    Class<?> capturingClass = classes.loadClass(classNameOf(form.getCapturingClass()));
    checkInterface(form.getFunctionalInterfaceClass());
    var header = new Output(HEADER_BYTES, -1);
    header.writeString(form.getFunctionalInterfaceClass());
    header.writeString(form.getFunctionalInterfaceMethodName());
    header.writeString(form.getFunctionalInterfaceMethodSignature());
    writeImplementation(header, form);
    header.writeString(form.getInstantiatedMethodType());
    return new Shape(
        writeReplace, capturingClass, header.toBytes(), variablesOf(lambda.getClass()));
  }

  /** The class of a lambda has one constructor, which takes the captured variables. */
  private static List<ComponentSerializer> variablesOf(Class<?> type) {
    return Arrays.stream(type.getDeclaredConstructors()[0].getParameterTypes())
        .map(ComponentSerializer::new)
        .toList();
  }

  /** Writes the method as the compiler has named it, because its class recognizes no other. */
  private static void writeImplementation(Output output, SerializedLambda form) {
    var method = CompiledMethod.of(form);
    output.writeVarInt(method.kind(), true);
    output.writeString(method.owner());
    output.writeString(method.name());
    output.writeString(method.signature());
  }

  @Override
  public Object read(Kryo kryo, Input input, Class<? extends Object> type) {
    Class<?> capturingClass = classes.readCapturingClass(input);
    Header header = lastHeader;
    // The tasks of a job repeat one lambda, whose names cost more to decode than its values.
    if (header == null || !((GuardedInput) input).skipIfNext(header.encoded(), 0)) {
      header = readHeader(input);
      lastHeader = header;
    }
    return deserialize(
        capturingClass, header.form().apply(capturingClass, readCapturedValues(kryo, input)));
  }

  private Header readHeader(Input input) {
    int start = input.position();
    String functionalInterface = readText(input);
    checkInterface(functionalInterface);
    String interfaceMethod = readText(input);
    String interfaceSignature = readText(input);
    int implKind = input.readVarInt(true);
    String implClass = readText(input);
    String implMethod = readText(input);
    String implSignature = readText(input);
    String instantiated = readText(input);
    return new Header(
        Arrays.copyOfRange(input.getBuffer(), start, input.position()),
        (capturingClass, captured) ->
            new SerializedLambda(
                capturingClass,
                functionalInterface,
                interfaceMethod,
                interfaceSignature,
                implKind,
                implClass,
                implMethod,
                implSignature,
                instantiated,
                captured));
  }

  private @Nullable Object[] readCapturedValues(Kryo kryo, Input input) {
    int count = input.readVarInt(true);
    if (count > MAX_CAPTURED) {
      throw new UnsupportedTypeException(
          "a lambda captures %d values, more than %d".formatted(count, MAX_CAPTURED));
    }
    ((GuardedInput) input).claimElements(count, 1);
    var captured = new @Nullable Object[count];
    for (int i = 0; i < count; i++) {
      path.enter("captured", i);
      captured[i] = kryo.readClassAndObject(input);
      path.leave();
    }
    return captured;
  }

  private Object deserialize(Class<?> capturingClass, SerializedLambda form) {
    try {
      return factoryOf(capturingClass).invoke(null, form);
    } catch (InvocationTargetException e) {
      throw UnsupportedTypeException.withCause(
          describe(capturingClass, form) + " is not known here; run one version on every node",
          e.getTargetException());
    } catch (ReflectiveOperationException | RuntimeException e) { // InaccessibleObjectException
      throw UnsupportedTypeException.withCause(
          describe(capturingClass, form) + " cannot be created", e);
    }
  }

  private Method factoryOf(Class<?> capturingClass) throws NoSuchMethodException {
    Method factory = lastFactory;
    if (factory == null || factory.getDeclaringClass() != capturingClass) {
      factory = capturingClass.getDeclaredMethod("$deserializeLambda$", SerializedLambda.class);
      factory.setAccessible(true);
      lastFactory = factory;
    }
    return factory;
  }

  private static String describe(Class<?> capturingClass, SerializedLambda form) {
    return UnsupportedTypeException.oneLine(
        "lambda %s at %s".formatted(form.getImplMethodName(), capturingClass.getName()));
  }

  /** Returns the return type of a lambda, with the type arguments of its declaration. */
  static Class<?> returnTypeOf(Object lambda) {
    SerializedLambda form = serializedFormOf(lambda, writeReplaceOf(lambda));
    ClassLoader loader = lambda.getClass().getClassLoader();
    return MethodType.fromMethodDescriptorString(form.getInstantiatedMethodType(), loader)
        .returnType();
  }

  private static Method writeReplaceOf(Object lambda) {
    try {
      Method writeReplace = lambda.getClass().getDeclaredMethod("writeReplace");
      writeReplace.setAccessible(true);
      return writeReplace;
    } catch (NoSuchMethodException e) {
      throw UnsupportedTypeException.withCause(describeMissingForm(lambda), e);
    }
  }

  private static SerializedLambda serializedFormOf(Object lambda, Method writeReplace) {
    try {
      if (writeReplace.invoke(lambda) instanceof SerializedLambda form) {
        return form;
      }
      throw new UnsupportedTypeException(describeMissingForm(lambda));
    } catch (ReflectiveOperationException e) {
      throw UnsupportedTypeException.withCause(describeMissingForm(lambda), e);
    }
  }

  private static String describeMissingForm(Object lambda) {
    return "%s has no serialized form; use a record".formatted(lambda.getClass().getName());
  }

  /**
   * Checks that a lambda implements a Serializable interface of the application, or a JDK interface
   * that a cast can make Serializable. Its declaring class can create it only if that is the case.
   */
  private void checkInterface(String internalName) {
    if (policy.isForGraphs()
        || internalName.startsWith("java/util/function/")
        || JDK_INTERFACES.contains(internalName)) {
      return;
    }
    Class<?> type = classes.loadClass(classNameOf(internalName));
    if (!type.isInterface() || !Serializable.class.isAssignableFrom(type)) {
      throw new UnsupportedTypeException(
          "%s is not a Serializable interface".formatted(type.getName()));
    }
  }

  /** Checks that a lambda does not capture a {@code this} that cannot be encoded. */
  private void checkThis(SerializedLambda form, Class<?> capturingClass) {
    boolean capturesThis =
        form.getImplMethodKind() != MethodHandleInfo.REF_invokeStatic
            && form.getImplMethodName().startsWith("lambda$")
            && form.getCapturedArgCount() > 0;
    if (!capturesThis) {
      return;
    }
    Object captured = form.getCapturedArg(0);
    if (captured != null && policy.check(captured.getClass()) instanceof Decision.Denied) {
      throw new UnsupportedTypeException(
          ("lambda at %s captures this (%s); make it a static method reference or copy what it"
                  + " needs into a local variable; get a service or bean on the worker with"
                  + " task.service(Type.class)")
              .formatted(capturingClass.getName(), captured.getClass().getName()));
    }
  }

  private static String readText(Input input) {
    String text = input.readString();
    if (text == null) {
      throw new UnsupportedTypeException("a part of a lambda's serialized form is missing");
    }
    return text;
  }

  private static String classNameOf(String internalName) {
    return internalName.replace('/', '.');
  }
}
