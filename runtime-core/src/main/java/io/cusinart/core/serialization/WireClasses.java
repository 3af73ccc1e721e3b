package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.ClassResolver;
import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.Util;
import io.cusinart.api.internal.IndexedNames;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.ResultFormat;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.serialization.ClassPolicy.Decision;
import io.cusinart.core.serialization.ClassPolicy.Kind;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of classes: JDK classes by their id, application classes by name and {@link
 * ClassFingerprint}, each name once per message. The {@link ClassPolicy} is applied in both
 * directions: to the name before a class is loaded, and to the class before a value is created. No
 * class is initialized.
 *
 * <pre>
 * class   := 0                          null
 *          | 1 name                     an application class, see {@link ClassNames}
 *          | 2                          a lambda; its value is its serialized form
 *          | 3 dimensions class         an array with the class of its innermost elements
 *          | 92 name                    a class with a {@link io.cusinart.core.program.ValueSerializer}
 *          | id + 4                     a JDK class
 * </pre>
 *
 * <p>Not thread-safe.
 */
// Suppresses warnings about raw types, which Kryo's interface uses.
@SuppressWarnings("rawtypes")
final class WireClasses implements ClassResolver {

  private static final int NULL = 0;
  private static final int NAMED = 1;
  private static final int LAMBDA = 2;
  private static final int ARRAY = 3;
  private static final int FIRST_ID = 4;
  private static final int LAST_PRIMITIVE_ID = 8;
  private static final int CUSTOM = 92;
  private static final int NO_ID = -1;
  private static final int IDS = 128;
  private static final int CACHE_SIZE = 64;
  private static final int MAX_DIMENSIONS = 16;

  /** The registration of an application class. */
  private static final class Named extends Registration {
    private final ClassNames.Name name;

    Named(Class<?> type, Serializer<Object> serializer, ClassNames.Name name) {
      this(type, serializer, name, NAMED);
    }

    Named(Class<?> type, Serializer<Object> serializer, ClassNames.Name name, int code) {
      super(type, serializer, -code);
      this.name = name;
    }
  }

  /** The registration that was looked up last for a slot of the cache. */
  private record CacheEntry(Class<?> type, Registration registration, boolean hashed) {}

  private final ClassPolicy policy;
  private final ValueSerializers serializers;
  private final ApplicationClasses classes;
  private final ClassNames names;
  private final ClassNames capturingClasses;
  private final ObjectPath path;
  private final SchemaResolver schemas;
  private final Map<Class<?>, Registration> byClass = new HashMap<>();

  /** The registrations for values that were written before their class had a serializer. */
  private final Map<Class<?>, Registration> withoutSerializer = new HashMap<>();

  /** The refusals so far. They are frequent, because each graph is first tried as a tree. */
  private final Map<Class<?>, UnsupportedTypeException> refusals = new HashMap<>();

  private final @Nullable Registration[] byId = new @Nullable Registration[IDS];
  private final SmallLongSet fingerprints = new SmallLongSet();
  private final Registration lambdas;
  private final NameListSerializer nameLists = new NameListSerializer();
  private final @Nullable CacheEntry[] cache = new @Nullable CacheEntry[CACHE_SIZE];

  private boolean wroteHashed;

  WireClasses(
      ClassPolicy policy, ValueSerializers serializers, ObjectPath path, SchemaResolver schemas) {
    this.schemas = schemas;
    this.policy = policy;
    this.serializers = serializers;
    this.classes = new ApplicationClasses(serializers.loader());
    this.names = new ClassNames(classes, ClassFingerprint::of, schemas);
    this.capturingClasses = ClassNames.ofCapturingClasses(classes);
    this.path = path;
    this.lambdas =
        new Registration(Object.class, new LambdaSerializer(path, this, policy), -LAMBDA);
  }

  @Override
  public void setKryo(Kryo kryo) {
    // Ignored, because this class does not need the Kryo instance.
  }

  @Override
  public Registration register(Registration registration) {
    byId[registration.getId()] = registration;
    byClass.put(registration.getType(), registration);
    byClass.put(Util.getWrapperClass(registration.getType()), registration);
    return registration;
  }

  @Override
  public @Nullable Registration unregister(int id) {
    Registration registration = byId[id];
    if (registration != null) {
      byId[id] = null;
      byClass.remove(registration.getType());
    }
    return registration;
  }

  @Override
  public Registration registerImplicit(Class type) {
    return registrationOf(type);
  }

  @Override
  public @Nullable Registration getRegistration(Class type) {
    return byClass.get(type);
  }

  @Override
  public @Nullable Registration getRegistration(int id) {
    return id >= 0 && id < IDS ? byId[id] : null;
  }

  SchemaResolver schemas() {
    return schemas;
  }

  boolean isForShippedBuild() {
    return policy.isForShippedBuild();
  }

  /** Returns the serializer for a component or field with this name and declared type. */
  @SuppressWarnings("unchecked") // Kryo's own serializers of primitives take their boxes
  ComponentSerializer componentSerializer(String name, Class<?> type) {
    Registration registration = type.isPrimitive() ? registrationOf(type) : null;
    return new ComponentSerializer(
        name, type, registration == null ? null : registration.getSerializer());
  }

  @Override
  public void reset() {
    names.reset();
    capturingClasses.reset();
    nameLists.reset();
    fingerprints.clear();
    wroteHashed = false;
  }

  /** Continues the tables of class names of a list, until the next reset. */
  void resume(OpenList list) {
    names.resume(list.names);
    capturingClasses.resume(list.capturingClasses);
    nameLists.resume(list.nameLists);
  }

  @Override
  public @Nullable Registration writeClass(Output output, @Nullable Class type) {
    if (type == null) {
      output.writeVarInt(NULL, true);
      return null;
    }
    CacheEntry entry = entryOf(type);
    wroteHashed |= entry.hashed;
    Registration registration = entry.registration;
    int id = registration.getId();
    if (id >= 0) {
      output.writeVarInt(id + FIRST_ID, true);
      return registration;
    }
    output.writeVarInt(-id, true);
    switch (-id) {
      case NAMED, CUSTOM -> {
        if (registration instanceof Named named) { // A GenericValue writes its own name.
          names.write(output, named.name, fingerprints);
        }
      }
      case ARRAY -> writeArrayClass(output, type);
      default -> {} // the class of a lambda has no name that other nodes know
    }
    return registration;
  }

  @Override
  public @Nullable Registration readClass(Input input) {
    int code = input.readVarInt(true);
    return switch (code) {
      case NULL -> null;
      case NAMED -> schemas.readerOf(readNamed((GuardedInput) input), this, path);
      case CUSTOM -> schemas.readerOf(readCustom((GuardedInput) input), this, path);
      case LAMBDA -> lambdas;
      case ARRAY -> registrationOf(readArrayClass(input));
      default -> {
        Registration registration = getRegistration(code - FIRST_ID);
        if (registration == null) {
          throw new UnsupportedTypeException("class id %d is not known".formatted(code - FIRST_ID));
        }
        yield registration;
      }
    };
  }

  private Registration readNamed(GuardedInput input) {
    Class<?> type = names.read(input, policy::checkName);
    Registration registration = registrationOf(type);
    return registration.getId() == -CUSTOM
        ? withoutSerializer.computeIfAbsent(type, this::registrationByPolicy)
        : registration;
  }

  private Registration readCustom(GuardedInput input) {
    Class<?> type =
        names.read(input, serializers.isEmpty() ? policy::checkName : policy::checkSyntax);
    Registration known = byClass.get(type);
    if (known != null && known.getId() == -CUSTOM) {
      return known;
    }
    boolean builtIn = type == ResultHandle.class || type == ResultFormat.class;
    if ((builtIn || serializers.find(type).isPresent())
        && registrationOf(type).getId() == -CUSTOM) {
      return registrationOf(type);
    }
    throw new IncompatibleClassException(
        ClassFingerprint.of(type),
        "class %s has a ValueSerializer on the sender but not on this node; run one version on every node"
            .formatted(type.getName()));
  }

  /** Tests if a class code is that of null, a primitive type or {@code String}. */
  static boolean isCodeOfPrimitive(int code) {
    return code == NULL || (code >= FIRST_ID && code <= FIRST_ID + LAST_PRIMITIVE_ID);
  }

  /** Makes the next lambda independent of earlier ones, so that it can be read before them. */
  void resetCapturingClasses() {
    capturingClasses.reset();
  }

  /** Writes the class that declares a lambda. Its class file must be identical on both nodes. */
  void writeCapturingClass(Output output, Class<?> type) {
    capturingClasses.write(output, capturingClasses.of(type), fingerprints);
  }

  /** Reads the class written by {@link #writeCapturingClass}. */
  Class<?> readCapturingClass(Input input) {
    return capturingClasses.read((GuardedInput) input, policy::checkName);
  }

  /**
   * Returns why no value of this declared type can be encoded; empty if some can be encoded, or if
   * that depends on the actual value. Takes into account that subclasses of a denied class may be
   * allowed.
   */
  Optional<String> checkDeclaredType(Class<?> type) {
    boolean stream = BaseStream.class.isAssignableFrom(type);
    boolean open = type.isArray() || Modifier.isAbstract(type.getModifiers()) || type == Void.class;
    if ((open && !stream) || byClass.keySet().stream().anyMatch(type::isAssignableFrom)) {
      return Optional.empty();
    }
    boolean ofPlatform = policy.checkName(type.getName()).isPresent();
    boolean extensible = !Modifier.isFinal(type.getModifiers());
    if (!ofPlatform && extensible && policy.allowsByName()) {
      return Optional.empty();
    }
    try {
      if (extensible && serializers.coversSubtypeOf(type)) {
        return Optional.empty();
      }
      registrationOf(type);
      return Optional.empty();
    } catch (UnsupportedTypeException refused) {
      return Optional.of(String.valueOf(refused.getMessage()));
    }
  }

  /**
   * Returns the {@link ClassFingerprint}s of the application classes in the value that was written
   * last.
   */
  SmallLongSet fingerprints() {
    return fingerprints;
  }

  /** Returns whether the value that was written last contains a hashed set or map. */
  boolean wroteHashed() {
    return wroteHashed;
  }

  /**
   * Loads a class without initializing it.
   *
   * @throws UnsupportedTypeException if the class must not be loaded or this node does not have it
   */
  Class<?> loadClass(String name) {
    return load(name, policy::checkName);
  }

  /** Like {@link #loadClass}, but also loads the JDK classes that may be elements of arrays. */
  Class<?> loadElementClass(String name) {
    return load(name, policy::checkElementName);
  }

  private Class<?> load(String name, Function<String, Optional<String>> check) {
    Class<?> type = classes.find(name, check);
    if (type == null) {
      throw new UnsupportedTypeException(ApplicationClasses.notFoundMessage(name));
    }
    return type;
  }

  private void writeArrayClass(Output output, Class<?> array) {
    int dimensions = 0;
    Class<?> leaf = array;
    int id = NO_ID;
    while (leaf.isArray() && id == NO_ID) {
      leaf = leaf.componentType();
      dimensions++;
      id = idOf(leaf);
    }
    output.writeVarInt(dimensions, true);
    if (id == NO_ID) {
      output.writeVarInt(NAMED, true);
      names.write(output, names.of(leaf), fingerprints);
    } else {
      output.writeVarInt(id + FIRST_ID, true);
    }
  }

  // Wrapper classes are excluded here: each shares the id of its primitive type, but their arrays
  // are different classes.
  private int idOf(Class<?> type) {
    Registration registration = byClass.get(type);
    return registration != null && registration.getType() == type
        ? Math.max(registration.getId(), NO_ID)
        : NO_ID;
  }

  private Class<?> readArrayClass(Input input) {
    int dimensions = input.readVarInt(true);
    if (dimensions < 1 || dimensions > MAX_DIMENSIONS) {
      throw new UnsupportedTypeException(
          "an array has %d dimensions, not 1 to %d".formatted(dimensions, MAX_DIMENSIONS));
    }
    int code = input.readVarInt(true);
    Registration registration = getRegistration(code - FIRST_ID);
    if (code != NAMED && registration == null) {
      throw new UnsupportedTypeException(
          "an array of class id %d is not known".formatted(code - FIRST_ID));
    }
    Class<?> type =
        registration == null
            ? names.read(
                (GuardedInput) input,
                serializers.isEmpty() ? policy::checkElementName : policy::checkSyntax)
            : registration.getType();
    if (type == GenericValue.class) {
      throw ClassNames.notFound(names.lastMissing().fingerprint(), names.lastMissing().name());
    }
    for (int i = 0; i < dimensions; i++) {
      type = type.arrayType();
    }
    return type;
  }

  private Registration registrationOf(Class<?> type) {
    return entryOf(type).registration;
  }

  private CacheEntry entryOf(Class<?> type) {
    // The last lookups are cached, because the map lookup was the largest cost of values that
    // consist only of numbers.
    int place = type.hashCode() & (CACHE_SIZE - 1);
    CacheEntry known = cache[place];
    if (known != null && known.type == type) {
      return known;
    }
    Registration found = byClass.get(type);
    if (found == null) {
      found = createRegistration(type);
    }
    var entry = new CacheEntry(type, found, KeyedCollections.isHashed(type));
    cache[place] = entry;
    return entry;
  }

  private Registration createRegistration(Class<?> type) {
    policy.checkRestriction(type);
    UnsupportedTypeException refusal = refusals.get(type);
    if (refusal != null) {
      throw refusal;
    }
    try {
      Registration made = type.isArray() ? registrationOfArray(type) : registrationOfUser(type);
      byClass.put(type, made);
      return made;
    } catch (UnsupportedTypeException refused) {
      refusals.put(type, refused);
      throw refused;
    }
  }

  private Registration registrationOfArray(Class<?> array) {
    Class<?> leaf = array;
    int dimensions = 0;
    while (leaf.isArray()) {
      leaf = leaf.componentType();
      dimensions++;
    }
    if (dimensions > MAX_DIMENSIONS) {
      throw new UnsupportedTypeException(
          "an array has more than %d dimensions".formatted(MAX_DIMENSIONS));
    }
    if (!leaf.isPrimitive()
        && idOf(leaf) == NO_ID
        && policy.checkElement(leaf) instanceof Decision.Denied(String why)
        && serializers.find(leaf).isEmpty()) {
      throw new UnsupportedTypeException(why);
    }
    return new Registration(array, new ArraySerializer(path, array), -ARRAY);
  }

  private Registration registrationOfUser(Class<?> type) {
    if (type == GenericValue.class) {
      return new Registration(type, new GenericValue.GenericSerializer(this, names, path), -NAMED);
    }
    if (type == SharedHandle.class) {
      return new Named(type, new SharedHandle.HandleSerializer(), names.of(type));
    }
    if (type == SpawnedHandle.class) {
      return new Named(type, new SpawnedHandleSerializer(), names.of(type));
    }
    if (type == NamedHandle.class) {
      return new Named(type, new NamedHandleSerializer(), names.of(type));
    }
    if (type == ResultHandle.class) {
      return new Named(type, new CaptureCollector.ResultSerializer(), names.of(type), CUSTOM);
    }
    if (type == ResultFormat.class) {
      return new Named(type, new EnumSerializer(type), names.of(type), CUSTOM);
    }
    // The nodes of a graph are not read in the order in which they were written.
    if (type == IndexedNames.EncodedOnce.class && !policy.isForGraphs()) {
      return new Named(type, nameLists, names.of(type));
    }
    Class<?> canonical = policy.allowsJdkData(type.getName()) ? type : PublicClasses.of(type);
    if (canonical != type) {
      return registrationOf(canonical);
    }
    return serializers
        .find(type)
        .<Registration>map(custom -> new Named(type, custom, names.of(type), CUSTOM))
        .orElseGet(() -> registrationByPolicy(type));
  }

  private Registration registrationByPolicy(Class<?> type) {
    return switch (policy.check(type)) {
      case Decision.Denied(String why) -> throw new UnsupportedTypeException(why);
      case Decision.Allowed(Kind kind) ->
          kind == Kind.LAMBDA ? lambdas : new Named(type, serializer(kind, type), names.of(type));
    };
  }

  private Serializer<Object> serializer(Kind kind, Class<?> type) {
    return switch (kind) {
      case RECORD -> new RecordSerializer(this, path, type, policy.allowsObjectsOf(type));
      case ENUM -> new EnumSerializer(type);
      case OBJECT ->
          policy.isForGraphs()
              ? new ObjectSerializer(this, path, type, true)
              : new FieldsSerializer(this, path, type);
      case BUILD_OBJECT -> new ObjectSerializer(this, path, type, false);
      case LAMBDA -> throw new IllegalArgumentException("a lambda has no class of its own");
    };
  }
}
