package io.cusinart.core.serialization;

import io.cusinart.core.services.PeerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The handles of shared values and actors in an encoded value. Immutable once it is returned. */
public final class HandleScan {
  private static final ScopedValue<HandleScan> CURRENT = ScopedValue.newInstance();

  private final Map<Long, SharedHandle<?>> replacements;
  private final Map<Long, SharedHandle<?>> values = new HashMap<>();
  private final Map<UUID, PeerId> actors = new HashMap<>();

  private HandleScan(Map<Long, SharedHandle<?>> replacements) {
    this.replacements = replacements;
  }

  /** Finds the handles by decoding the value. */
  public static HandleScan of(Payload encoded, UserObjectCodec codec) {
    var scan = new HandleScan(Map.of());
    var _ = ScopedValue.where(CURRENT, scan).call(() -> codec.decode(encoded));
    return scan;
  }

  /** Returns an encoded value with other handles in place of those of the values with these ids. */
  public static Payload replace(
      Payload encoded, UserObjectCodec codec, Map<Long, SharedHandle<?>> replacements) {
    return replacements.isEmpty()
        ? encoded
        : codec.pack(
            ScopedValue.where(CURRENT, new HandleScan(replacements))
                .call(() -> codec.decode(encoded)));
  }

  /** Returns the handles of the shared values. */
  public Collection<SharedHandle<?>> values() {
    return List.copyOf(values.values());
  }

  /** Returns the worker of each actor. */
  public Map<UUID, PeerId> actors() {
    return Map.copyOf(actors);
  }

  /** Reports a decoded handle, and returns the one to use. */
  static SharedHandle<?> onValue(SharedHandle<?> decoded) {
    if (!CURRENT.isBound()) {
      return decoded;
    }
    HandleScan scan = CURRENT.get();
    scan.values.put(decoded.id(), decoded);
    return scan.replacements.getOrDefault(decoded.id(), decoded);
  }

  /** Reports the decoded handle of an actor. */
  static void onActor(UUID id, PeerId worker) {
    if (CURRENT.isBound()) {
      CURRENT.get().actors.put(id, worker);
    }
  }
}
