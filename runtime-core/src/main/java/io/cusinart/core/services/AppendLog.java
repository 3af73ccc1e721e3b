package io.cusinart.core.services;

import io.cusinart.api.RuntimeFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A durable sequence of entries, numbered from 1, of which the oldest and the newest can be
 * removed.
 *
 * <p>At any time, what is durable is a prefix of all operations on all logs of the service. After a
 * failed write or fsync nothing more is written, and every later {@link #sync} reports the failure.
 * Not thread-safe; different logs can be used by different threads.
 *
 * <p>All logs of a service share one fsync. An entry takes 8 bytes of heap while it is in the log.
 */
public interface AppendLog extends AutoCloseable {

  /** Returns the position of the first entry, or {@link #next()} if there is none. */
  long first();

  /** Returns the position that the next entry will get. */
  long next();

  /**
   * Appends an entry and returns its position. Never waits for the disk. The array must not be
   * changed afterwards.
   *
   * @throws RuntimeFailure.Unavailable if too many bytes of the service wait for the disk, which is
   *     slow or full; nothing was appended
   * @throws RuntimeFailure.Invalid if the entry is too large
   */
  long append(byte[] entry);

  /**
   * Calls {@code then} when all operations so far are durable, or with the reason why they are not.
   * The call comes from the thread that writes the logs and must not block.
   *
   * <p>{@link RuntimeFailure.Unavailable} means that the disk is full: the operations remain in
   * their order and are written once there is space, which a later call reports. Any other failure
   * is final: the operations may or may not be on the disk, and no later ones will be.
   */
  void sync(Consumer<Optional<RuntimeFailure>> then);

  /**
   * Reads consecutive entries from a position on: at least one, then as many as fit into {@code
   * maxBytes}. May block. The arrays must not be changed.
   *
   * @throws IndexOutOfBoundsException if there is no entry at this position
   * @throws RuntimeFailure.Corrupt if an entry does not match its checksum
   */
  List<byte[]> read(long from, int maxBytes);

  /**
   * Removes the entries from this position on.
   *
   * @throws IndexOutOfBoundsException if the position is before the first entry or after {@link
   *     #next()}
   */
  void truncateFrom(long position);

  /**
   * Removes the entries before this position, which may be beyond {@link #next()}: the next entry
   * then gets this position.
   */
  void truncateBefore(long position);

  /**
   * Returns whether old entries of this log occupy files that could otherwise be deleted. Its owner
   * should then save elsewhere what it needs of them, such as in a snapshot, and call {@link
   * #truncateBefore}.
   */
  default boolean needsTruncation() {
    return false;
  }

  /** Deletes the log with all its entries. It must not be used afterwards. */
  void delete();

  /** Releases the log, so that it can be opened again. Its entries remain. */
  @Override
  void close();
}
