package io.cusinart.core.transport;

import io.cusinart.core.transport.security.AuditLog;
import io.cusinart.core.transport.security.PeerIdentity;
import io.cusinart.core.transport.security.Role;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of streams. The magic, which is the first byte of a stream, selects the handler.
 * Also decides which peers may open a stream. Thread-safe.
 */
final class StreamHandlerRegistry {

  private static final int MAX_MAGIC = 255;

  private record Entry(StreamHandler handler, boolean forAll) {}

  private final Map<Integer, Entry> entries = new ConcurrentHashMap<>();
  private final AuditLog audit;
  private volatile Predicate<PeerIdentity> admitted = peer -> peer.may(Role.NODE);

  StreamHandlerRegistry(AuditLog audit) {
    this.audit = audit;
  }

  /**
   * Registers a handler.
   *
   * @param forAll whether peers without the role of a node may open streams with this magic
   * @throws IllegalArgumentException if the magic is not 0 to 255
   * @throws IllegalStateException if the magic has a handler
   */
  StreamManager.Registration register(int magic, StreamHandler handler, boolean forAll) {
    checkMagic(magic);
    var entry = new Entry(handler, forAll);
    if (entries.putIfAbsent(magic, entry) != null) {
      throw new IllegalStateException(
          "magic 0x%02x has a handler; close its registration first".formatted(magic));
    }
    return () -> entries.remove(magic, entry);
  }

  /** Sets the peers that may open the streams that are not for all. */
  void admit(Predicate<PeerIdentity> peers) {
    admitted = peers;
  }

  static void checkMagic(int magic) {
    if (magic < 0 || magic > MAX_MAGIC) {
      throw new IllegalArgumentException(
          "a magic must be 0 to %d but is %d".formatted(MAX_MAGIC, magic));
    }
  }

  @Nullable StreamHandler handlerOf(int magic) {
    Entry entry = entries.get(magic);
    return entry == null ? null : entry.handler();
  }

  /**
   * Checks whether the peer of this connection may open streams with this magic.
   *
   * @throws StreamRejectedException if the peer's certificate lacks the role of a node
   */
  void authorize(int magic, Connection connection) {
    Entry entry = entries.get(magic);
    if (entry == null || entry.forAll()) {
      return;
    }
    Optional<PeerIdentity> unauthorized = connection.identity().filter(admitted.negate());
    if (unauthorized.isPresent()) {
      String why = "it takes the role %s".formatted(Role.NODE.word());
      audit.refused(
          unauthorized.get().described() + " at " + connection.peer(),
          "a stream of magic 0x%02x".formatted(magic),
          why);
      throw new StreamRejectedException(why);
    }
  }
}
