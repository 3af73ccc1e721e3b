package io.cusinart.sharding.entity;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The built-in {@link Migration}s, and the inspection of any. Stateless. */
final class Migrations {

  /** Renames a top-level component. */
  record Rename(String oldName, String newName) implements Migration {

    boolean appliesTo(Map<String, @Nullable Object> state) {
      return state.containsKey(oldName) && !state.containsKey(newName);
    }

    @Override
    public void migrate(Map<String, @Nullable Object> state) {
      if (appliesTo(state)) {
        state.put(newName, state.remove(oldName));
      }
    }
  }

  /** Runs two migrations in order. */
  record Sequence(Migration first, Migration second) implements Migration {

    @Override
    public void migrate(Map<String, @Nullable Object> state) {
      first.migrate(state);
      second.migrate(state);
    }
  }

  private Migrations() {}

  /** Returns a hash that is equal on two nodes if they have the same migration. */
  static int fingerprintOf(Migration migration) {
    return switch (migration) {
      case Rename(String oldName, String newName) -> List.of(oldName, newName).hashCode();
      case Sequence(Migration first, Migration second) ->
          31 * fingerprintOf(first) + fingerprintOf(second);
      default ->
          migration.equals(Migration.NONE)
              ? 0
              : CodeFingerprint.of(migration.getClass()).checksum();
    };
  }

  /**
   * Adapts the stored types to a migrated state. A renamed component keeps its type, and a value
   * that the migration has added or changed may have any.
   *
   * @param before a copy of the state before the migration, which is modified
   */
  static void updateTypes(
      Migration migration,
      Map<String, @Nullable Object> before,
      Map<String, @Nullable Object> after,
      Map<String, Set<String>> types) {
    applyRenames(migration, before, types);
    var changed = new HashSet<String>();
    var _ = collectChanges(before, after, changed);
    types.keySet().removeAll(changed);
  }

  private static void applyRenames(
      Migration migration, Map<String, @Nullable Object> state, Map<String, Set<String>> types) {
    if (migration instanceof Sequence(Migration first, Migration second)) {
      applyRenames(first, state, types);
      applyRenames(second, state, types);
    } else if (migration instanceof Rename rename && rename.appliesTo(state)) {
      rename.migrate(state);
      Set<String> moved = types.get(rename.oldName());
      if (moved == null) {
        types.remove(rename.newName());
      } else {
        types.computeIfAbsent(rename.newName(), _ -> new HashSet<>()).addAll(moved);
      }
    }
  }

  private static boolean collectChanges(
      @Nullable Object before, @Nullable Object after, Set<String> names) {
    boolean changed = false;
    if (after instanceof Map<?, ?> map) {
      Map<?, ?> earlier = before instanceof Map<?, ?> same ? same : Map.of();
      for (Map.Entry<?, ?> each : map.entrySet()) {
        String name = String.valueOf(each.getKey());
        if (collectChanges(earlier.get(name), each.getValue(), names)) {
          names.add(name);
          changed = true;
        }
      }
    } else if (after instanceof List<?> list) {
      List<?> earlier = before instanceof List<?> same ? same : List.of();
      changed = list.size() != earlier.size();
      for (int i = 0; i < list.size(); i++) {
        changed |= collectChanges(i < earlier.size() ? earlier.get(i) : null, list.get(i), names);
      }
    } else {
      changed = !Objects.deepEquals(before, after);
    }
    return changed;
  }
}
