package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.analysis.QueriedTables;
import io.cusinart.core.serialization.objects.ThreadSharing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Prepares the copying of encoded values, so that the copies share their immutable content and the
 * tables that the code only queries. Thread-safe.
 *
 * <p>A copy is always decoded, and so equals the one that another node would get. The shared parts
 * are left out of its bytes; see {@link KeptParts}.
 */
final class CopyTemplates {

  /** A smaller value with a mutable part is copied whole, which is cheaper than dividing it. */
  private static final int MIN_DIVIDED_BYTES = 16 * 1_024;

  /** The copies of a smaller value cost less than the first analysis of code in a JVM. */
  private static final int MIN_ANALYZED_BYTES = 128 * 1_024;

  /** Limits the mutable rest of a divided value, since encoding needs a multiple of its size. */
  private static final long MAX_REST_BYTES = Runtime.getRuntime().maxMemory() / 32;

  /** The collections that reading does not change, unlike a map in the order of access. */
  private static final Set<Class<?>> PLAIN_COLLECTIONS =
      Set.of(ArrayList.class, HashMap.class, HashSet.class, LinkedHashSet.class);

  private static final Set<Class<?>> OTHER_PLAIN_CLASSES =
      Set.of(Arrays.asList().getClass(), ConcurrentHashMap.class, EnumMap.class, LinkedList.class);

  /** The objects of a value that its copies have in common, because nothing changes them. */
  enum Sharing {
    NOTHING,
    PARTS,
    ALL
  }

  /**
   * The means to copy one value.
   *
   * @param encoded returns the bytes of the whole value
   */
  record Template(Sharing sharing, Supplier<Object> copies, Supplier<Payload> encoded) {}

  private final UserObjectCodec codec;
  private final SessionPool idleSessions =
      new SessionPool(Runtime.getRuntime().availableProcessors());

  CopyTemplates(UserObjectCodec codec) {
    this.codec = codec;
  }

  /** Returns the template of a value that was decoded from these bytes, and not used since. */
  Template of(Object value, Payload source) {
    var closedViews = new ClosedViews(source);
    var sharing = new ThreadSharing(closedViews);
    if (sharing.allows(value)) {
      return new Template(Sharing.ALL, () -> value, () -> codec.packForTask(value));
    }
    Set<Object> tables =
        source.size() < MIN_ANALYZED_BYTES
            ? Collections.newSetFromMap(new IdentityHashMap<>())
            : QueriedTables.find(
                value instanceof DelegatingComputation adapter ? adapter.body() : value,
                sharing::allows,
                part -> isPlain(part, closedViews));
    Optional<Template> divided =
        source.size() < MIN_DIVIDED_BYTES
            ? Optional.empty()
            : divide(value, source, part -> tables.contains(part) || sharing.allows(part));
    return divided.orElseGet(() ->
        new Template(Sharing.NOTHING, () -> requireNonNull(codec.decode(source)), () -> source));
  }

  /** Tests if threads may read an object of the JDK together, provided that none changes it. */
  private static boolean isPlain(Object value, BooleanSupplier closedViews) {
    Class<?> type = value.getClass();
    return switch (value) {
      case SortedMap<?, ?> map -> type == TreeMap.class && map.comparator() == null;
      case SortedSet<?> set -> type == TreeSet.class && set.comparator() == null;
      case LinkedHashMap<?, ?> map -> !LinkedMapSerializer.isInAccessOrder(map);
      default ->
          PLAIN_COLLECTIONS.contains(type)
              || OTHER_PLAIN_CLASSES.contains(type)
              || type.getName().startsWith("java.util.ImmutableCollections")
              || (ThreadSharing.isView(type) && closedViews.getAsBoolean());
    };
  }

  /** Returns empty unless the copies can share at least half of the value. */
  private Optional<Template> divide(Object value, Payload source, Predicate<Object> shared) {
    var kept = new ArrayList<Object>();
    var rest = new AsciiOutput((int) Math.min(source.size() / 2, MAX_REST_BYTES));
    try {
      byte[] bytes =
          inSession(session -> {
            session.keptParts().use(kept, shared);
            session.writeAgain(rest, value, source);
            return rest.toBytes();
          });
      var _ = decode(bytes, kept);
      return Optional.of(
          new Template(
              Sharing.PARTS,
              () -> decode(bytes, kept),
              () -> codec.packForTask(decode(bytes, kept))));
    } catch (RuntimeException | LinkageError _) { // too large, or from the program's own code
      return Optional.empty();
    }
  }

  private Object decode(byte[] bytes, List<Object> kept) {
    return inSession(session -> {
      session.keptParts().use(kept, _ -> false);
      return requireNonNull(session.read(bytes, 0, bytes.length));
    });
  }

  private <T> T inSession(Function<KryoSession, T> action) {
    KryoSession idle = idleSessions.poll();
    KryoSession session = idle != null ? idle : codec.createSession(new KeptParts());
    try {
      session.refreshPolicy();
      return action.apply(session);
    } finally {
      var _ = session.takeCaptures();
      session.keptParts().clear();
      session.shrinkBuffers();
      idleSessions.offer(session);
    }
  }

  /**
   * Tests, on first use, if each unmodifiable view in a value has a plain collection to itself. The
   * views of a tree always have.
   */
  private final class ClosedViews implements BooleanSupplier {
    private final Payload source;
    private Optional<Boolean> result = Optional.empty();

    ClosedViews(Payload source) {
      this.source = source;
    }

    @Override
    public boolean getAsBoolean() {
      if (result.isEmpty()) {
        result =
            Optional.of(
                !GraphCodec.isGraph(source)
                    || areClosed(inSession(session -> session.readTable(source))));
      }
      return result.get();
    }
  }

  private static boolean areClosed(List<GraphNode> nodes) {
    var behindView = new boolean[nodes.size()];
    for (GraphNode node : nodes) {
      if (isLinkedView(node)) {
        Arrays.stream(node.parts).forEach(part -> behindView[part] = true);
      }
    }
    for (GraphNode node : nodes) {
      for (int part : node.parts) {
        Class<?> type = nodes.get(part).registration.getType();
        if (behindView[part]
            && !ThreadSharing.isView(type)
            && !type.getName().startsWith("java.util.ImmutableCollections")
            && !(isLinkedView(node) && PLAIN_COLLECTIONS.contains(type))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Tests for a view that is encoded with the link to its collection, and not as its elements. */
  private static boolean isLinkedView(GraphNode node) {
    return ThreadSharing.isView(node.registration.getType())
        && node.serializer instanceof ObjectSerializer;
  }
}
