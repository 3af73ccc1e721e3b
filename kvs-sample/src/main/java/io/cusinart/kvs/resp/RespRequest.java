package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A command with its arguments. Immutable.
 *
 * @param parts name of the command and its arguments; never empty unless the request is malformed
 * @param problem error to reply instead of carrying the request out
 * @param malformed whether the connection must be closed, because the next request cannot be found
 */
record RespRequest(List<Bytes> parts, @Nullable String problem, boolean malformed) {

  RespRequest {
    parts = List.copyOf(parts);
  }

  static RespRequest of(List<Bytes> parts) {
    return new RespRequest(parts, null, false);
  }

  static RespRequest malformed(String problem) {
    return new RespRequest(List.of(), problem, true);
  }

  /** Returns the name in lower case. */
  String name() {
    return text(0).toLowerCase(Locale.ROOT);
  }

  /** Returns the approximate memory that the request takes while it is carried out. */
  long sizeBytes() {
    long bytes = 0;
    for (Bytes each : parts) {
      bytes += each.length() + 128L;
    }
    return bytes;
  }

  int size() {
    return parts.size();
  }

  Bytes get(int index) {
    return parts.get(index);
  }

  String text(int index) {
    return parts.get(index).toString();
  }

  /** Returns an argument in upper case, for comparing it with an option. */
  String option(int index) {
    return text(index).toUpperCase(Locale.ROOT);
  }
}
