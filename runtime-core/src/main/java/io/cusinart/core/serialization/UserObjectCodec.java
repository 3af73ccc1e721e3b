package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.io.KryoBufferOverflowException;
import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.internal.handles.ListEncoder;
import io.cusinart.core.internal.handles.TimeFormat;
import io.cusinart.core.records.libraries.LibraryConflicts;
import io.cusinart.core.serialization.schemas.EditedClassException;
import io.cusinart.core.serialization.schemas.EvolvingCodec;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.core.serialization.schemas.UnknownComponent;
import io.cusinart.core.settings.ProgramClassLoader;
import io.cusinart.core.settings.SerializationSettings;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the users' computations, inputs and results, with the safety checks described
 * in the package documentation. Thread-safe and non-blocking.
 *
 * <p>Both directions call code of the application, such as accessors, constructors and {@code
 * hashCode}. Exceptions thrown there also end in {@link RuntimeFailure.Invalid}.
 */
public final class UserObjectCodec {

  /**
   * Maximum number of bytes beyond the limit that are counted in order to report the size of a
   * value. The count is limited because a small value that contains the same object many times can
   * have an enormous encoding.
   */
  private static final long MAX_MEASURED_EXCESS = 64L * 1_024 * 1_024;

  private final SerializationSettings settings;
  private final ClassPolicy policy;
  private final ValueSerializers serializers;
  private final SessionPool idleSessions;
  private final CompletableFuture<SharedHandle.Store> store = new CompletableFuture<>();
  private volatile BooleanSupplier allowsBuildClasses = () -> false;

  private UserObjectCodec(SerializationSettings settings, ClassPolicy policy, ClassLoader loader) {
    this.settings = settings;
    this.policy = policy;
    this.serializers = new ValueSerializers(loader);
    // A thread that runs a batch uses up to three: for inputs, results and the computation.
    this.idleSessions = new SessionPool(4 * Runtime.getRuntime().availableProcessors());
  }

  /**
   * Creates a codec. It keeps at most two idle sessions per processor.
   *
   * @param loader loader of the application's classes; if it is not specific to the application,
   *     the one of the calling program is used, see {@link ProgramClassLoader}
   * @throws IllegalArgumentException if the allow-list has an invalid entry
   */
  public static UserObjectCodec create(SerializationSettings settings, ClassLoader loader) {
    return new UserObjectCodec(
        settings, ClassPolicy.of(settings.allow()), ProgramClassLoader.of(loader));
  }

  /**
   * Returns a codec with the same settings for a shipped build, without a store. It allows the
   * ordinary classes of the build.
   */
  public UserObjectCodec forLoader(ClassLoader other) {
    UserObjectCodec codec = create(settings, other);
    codec.allowBuildClassesWhen(() -> true);
    return codec;
  }

  /**
   * Returns a codec like this one, without a store, that also refuses each class for which a
   * function returns a reason.
   */
  public UserObjectCodec withRestriction(Function<Class<?>, Optional<String>> restriction) {
    return withPolicy(policy.withRestriction(restriction));
  }

  /**
   * Returns a codec like this one, without a store, that also allows the classes in {@code
   * cusinart.serialization.application-classes}.
   *
   * @throws IllegalArgumentException if the setting has an invalid entry
   */
  public UserObjectCodec withApplicationClasses(Config config) {
    String setting = ClassPolicy.APPLICATION_CLASSES;
    return withPolicy(
        policy.withApplicationClasses(
            config.hasPath(setting) ? config.getStringList(setting) : List.of()));
  }

  private UserObjectCodec withPolicy(ClassPolicy other) {
    var codec = new UserObjectCodec(settings, other, serializers.loader());
    codec.allowBuildClassesWhen(() -> allowsBuildClasses.getAsBoolean());
    return codec;
  }

  /**
   * Allows the ordinary classes of the loader without the allow-list, whenever a condition holds.
   * The condition must not block. It is tested only for values that would otherwise be refused.
   */
  public void allowBuildClassesWhen(BooleanSupplier condition) {
    allowsBuildClasses = condition;
  }

  /** Returns the settings of this codec. */
  public SerializationSettings settings() {
    return settings;
  }

  /**
   * Encodes a value.
   *
   * @throws RuntimeFailure.Invalid if the value contains a class that must not be sent, is too
   *     large or is nested too deeply; the message is one line with the path, the limit and the
   *     remedy
   */
  public byte[] encode(@Nullable Object value) {
    return pack(value).bytes();
  }

  /**
   * Encodes a value into a payload that also tells which classes are needed to decode it.
   *
   * @throws RuntimeFailure.Invalid as {@link #encode} does
   */
  public Payload pack(@Nullable Object value) {
    return requireNoResults(packForTask(value));
  }

  /** Like {@link #pack(Object)}, with times in this format. */
  public Payload pack(@Nullable Object value, TimeFormat times) {
    return requireNoResults(packWith(acquireSession(times), value));
  }

  private static Payload requireNoResults(Payload encoded) {
    if (!encoded.captures().results().isEmpty()) {
      throw new RuntimeFailure.Invalid(misplacedResult(encoded.captures()));
    }
    return encoded;
  }

  static String misplacedResult(Captures captures) {
    return "%s may only be in the computation or the input of a task; use the value from its get()"
        .formatted(captures.results().getFirst());
  }

  /** Like {@link #pack}, for a computation or an input, which may contain shared results. */
  public Payload packForTask(@Nullable Object value) {
    return packWith(acquireSession(), value);
  }

  /** Encodes a value to be stored, without unknown components. Blocks if the registry does. */
  public byte[] encodeStored(Object value, SchemaRegistry schemas) {
    return encodeStored(value, schemas, Map.of());
  }

  /** See {@link EvolvingCodec#encode}. Blocks if the registry does. */
  public byte[] encodeStored(
      Object value, SchemaRegistry schemas, Map<Object, List<UnknownComponent>> kept) {
    return encodeStored(value, schemas, kept, TimeFormat.LOCAL_WITH_OFFSET);
  }

  /** Encodes a value to be stored, with times in this format. Blocks if the registry does. */
  public byte[] encodeStored(
      Object value,
      SchemaRegistry schemas,
      Map<Object, List<UnknownComponent>> kept,
      TimeFormat times) {
    KeptComponentWriter writer = kept.isEmpty() ? null : new KeptComponentWriter(kept);
    KryoSession session = acquireSession(times);
    session.schemas().beginWrite(schemas, writer);
    byte[] bytes = requireNoResults(packWith(session, value)).bytes();
    if (writer != null) {
      writer.requireAllWritten();
    }
    return bytes;
  }

  private Payload packWith(KryoSession session, @Nullable Object value) {
    try {
      return session.write(value);
    } catch (RuntimeException | LinkageError e) { // from Kryo or the application
      throw unencodable(session, value, e);
    } finally {
      releaseSession(session);
    }
  }

  /** Returns why no result of this declared type can be encoded; empty if some may be. */
  Optional<String> checkDeclaredType(Class<?> type) {
    KryoSession session = acquireSession();
    try {
      return session.checkDeclaredType(type);
    } finally {
      releaseSession(session);
    }
  }

  /** Returns an encoder for many values. It must be closed. */
  public BatchEncoder writer() {
    return new BatchEncoder(this, acquireSession(), settings.maxBytes(), false);
  }

  /** Like {@link #writer}, for inputs, which may contain shared results. */
  public BatchEncoder inputWriter() {
    return new BatchEncoder(this, acquireSession(), settings.maxBytes(), true);
  }

  /** Returns an encoder for this number of lists. It must be closed once. */
  public ListEncoder listWriter(int count) {
    return listWriter(count, TimeFormat.LOCAL_WITH_OFFSET);
  }

  /** Like {@link #listWriter(int)}, with times in this format. */
  public ListEncoder listWriter(int count, TimeFormat times) {
    return new OpenLists(this, acquireSession(times), count);
  }

  /**
   * Decodes a value. The bytes are not modified.
   *
   * @throws RuntimeFailure.Invalid if the bytes are not a valid encoding; the message is one line
   * @throws IncompatibleClassException if the value needs a class that this node does not have or
   *     has in a different build
   */
  public @Nullable Object decode(byte[] bytes) {
    return decode(new Payload(bytes));
  }

  /** Decodes the value of a payload, see {@link #decode(byte[])}. */
  public @Nullable Object decode(Payload value) {
    if (value.size() > settings.maxBytes()) {
      throw tooLong(value.size());
    }
    KryoSession session = acquireSession();
    try {
      return session.read(value.array(), value.offset(), value.size());
    } catch (IncompatibleClassException foreign) {
      throw foreign;
    } catch (RuntimeException | LinkageError e) { // from Kryo, the JDK or the application
      throw undecodable(value.size(), session, e);
    } finally {
      releaseSession(session);
    }
  }

  /** Tests if a value is null, a primitive or a string, whose decoding runs no application code. */
  public static boolean isScalar(Payload value) {
    return value.size() > 0 && WireClasses.isCodeOfPrimitive(value.array()[value.offset()]);
  }

  /** Decodes a stored value, and skips its unknown components. Blocks if the registry does. */
  public @Nullable Object decodeStored(byte[] bytes, SchemaRegistry schemas) {
    return decodeStored(bytes, schemas, (_, _) -> {});
  }

  /** See {@link EvolvingCodec#decode}. Blocks if the registry does. */
  public @Nullable Object decodeStored(
      byte[] bytes, SchemaRegistry schemas, BiConsumer<Object, List<UnknownComponent>> unknown) {
    KryoSession session = acquireSession();
    session.schemas().beginRead(schemas, unknown);
    try {
      return session.read(bytes, 0, bytes.length);
    } catch (RuntimeFailure.Unavailable ofRegistry) {
      throw ofRegistry;
    } catch (RuntimeException | LinkageError e) { // from Kryo, the JDK or the application
      throw unreadableStored(bytes.length, session, e);
    } finally {
      releaseSession(session);
    }
  }

  private static RuntimeFailure unreadableStored(int bytes, KryoSession session, Throwable thrown) {
    String problem =
        thrown instanceof IncompatibleClassException foreign
            ? foreign.problem()
                + "; read the value in a program that has the class, or in a task of that program"
            : String.valueOf(undecodable(bytes, session, thrown).getMessage());
    Optional<String> edited = session.schemas().editedClass().map(Class::getName);
    var failure =
        new RuntimeFailure.Invalid(
            edited
                .map(name ->
                    "a stored value of class %s is from another build (%s); read it with that build, or replace or delete it"
                        .formatted(name, problem.split(";", 2)[0]))
                .orElse(problem));
    failure.initCause(edited.<Throwable>map(EditedClassException::new).orElse(thrown));
    return failure;
  }

  /**
   * Checks the entries of a setting that lists classes as {@code serialization.allow} does.
   *
   * @throws IllegalArgumentException if an entry matches nothing or names the platform
   */
  public static void checkEntries(String setting, List<String> entries) {
    ClassPolicy.checkEntries(setting, entries);
  }

  /** Tests if one of the entries of such a setting matches the name of a class. */
  public static boolean isListed(List<String> entries, String className) {
    return ClassPolicy.isListed(entries, className);
  }

  /**
   * Encodes the message and the fields of an application's exception, as one value.
   *
   * @throws RuntimeFailure.Invalid as {@link #encode} does
   */
  public byte[] encodeException(Throwable thrown) {
    try {
      return encode(new ExceptionState(thrown.getClass()).of(thrown));
    } catch (UnsupportedTypeException refused) {
      throw new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
    }
  }

  /**
   * Decodes the bytes of {@link #encodeException}. The caller must have checked that the class is
   * listed.
   *
   * @throws RuntimeFailure.Invalid if the class is missing or different, or the bytes are invalid
   */
  public Throwable decodeException(String className, byte[] bytes, @Nullable Throwable cause) {
    try {
      Class<?> type =
          new ApplicationClasses(serializers.loader()).find(className, policy::checkName);
      if (type == null) {
        throw new RuntimeFailure.Invalid(ApplicationClasses.notFoundMessage(className));
      }
      return new ExceptionState(type).create(decode(bytes), cause);
    } catch (UnsupportedTypeException refused) {
      throw new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
    }
  }

  /**
   * Creates an exception of which only the message is known, without calling its constructors. Its
   * collections are empty, and its other fields null or zero.
   *
   * @throws RuntimeFailure.Invalid if the class cannot be instantiated
   */
  public static Throwable createException(
      Class<? extends Throwable> type, @Nullable String message, @Nullable Throwable cause) {
    try {
      return ExceptionState.createBlank(type, message, cause);
    } catch (UnsupportedTypeException refused) {
      throw new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
    }
  }

  /** Returns a decoder for the values of a {@link #writer}. It must be closed. */
  public BatchDecoder reader(Payload values) {
    return new BatchDecoder(this, acquireSession(), values, settings.maxBytes());
  }

  /** Sets the store in which decoded handles find their shared values. */
  public void useStore(SharedHandle.Store newStore) {
    store.complete(newStore);
  }

  /** Encodes a handle in place of its value, so that the payload names the classes of both. */
  public Payload packHandle(SharedHandle<?> handle, Payload value) {
    return pack(handle).withClassesOf(value).withCaptures(value.captures());
  }

  private KryoSession acquireSession() {
    return acquireSession(TimeFormat.LOCAL_WITH_OFFSET);
  }

  private KryoSession acquireSession(TimeFormat times) {
    KryoSession session = idleSessions.poll();
    if (session == null) {
      session = createSession(null);
    }
    session.refreshPolicy();
    session.useTimeFormat(times);
    return session;
  }

  KryoSession createSession(@Nullable KeptParts kept) {
    try {
      BooleanSupplier allowsBuild = () -> allowsBuildClasses.getAsBoolean();
      var session = new KryoSession(settings, policy, serializers, allowsBuild, kept);
      session.useStore(new StartedStore(store));
      return session;
    } catch (LinkageError failed) {
      throw new RuntimeFailure.Invalid(
          LibraryConflicts.ofKryo(getClass().getClassLoader()).orElseThrow(() -> failed));
    }
  }

  void releaseSession(KryoSession session) {
    var _ = session.takeCaptures();
    session.schemas().reset();
    session.shrinkBuffers();
    idleSessions.offer(session);
  }

  RuntimeFailure.Invalid unencodable(
      KryoSession session, @Nullable Object value, Throwable thrown) {
    return new RuntimeFailure.Invalid(
        switch (thrown) {
          case KryoBufferOverflowException _ -> tooLarge(session, value);
          case UnsupportedTypeException refusal ->
              session.currentPath() + ": " + refusal.getMessage();
          case ConcurrentModificationException _ ->
              session.currentPath() + ": changed while it was encoded; send a copy";
          default ->
              session.currentPath()
                  + ": cannot be encoded: "
                  + UnsupportedTypeException.oneLine(thrown.toString());
        });
  }

  RuntimeFailure.Invalid tooLong(int bytes) {
    return new RuntimeFailure.Invalid(
        "cannot decode %d bytes: more than cusinart.serialization.max-bytes %d; raise it on this node"
            .formatted(bytes, settings.maxBytes()));
  }

  static RuntimeFailure.Invalid undecodable(int bytes, KryoSession session, Throwable thrown) {
    String why =
        thrown instanceof UnsupportedTypeException
            ? thrown.getMessage()
            : UnsupportedTypeException.oneLine(thrown.toString());
    return new RuntimeFailure.Invalid(
        "cannot decode %d bytes at %s: %s".formatted(bytes, session.currentPath(), why));
  }

  private String tooLarge(KryoSession session, @Nullable Object value) {
    long most = settings.maxBytes() + MAX_MEASURED_EXCESS;
    long bytes = session.encodedSize(value, most);
    return String.format(
        Locale.ROOT,
        "%s: is %s%d bytes encoded, more than cusinart.serialization.max-bytes %d; send less, or"
            + " raise it to at most 1 GiB",
        value == null ? "null" : value.getClass().getSimpleName(),
        bytes >= most || bytes < 0 ? "at least " : "",
        Math.abs(bytes),
        settings.maxBytes());
  }
}
