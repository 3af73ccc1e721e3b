package io.cusinart.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Selects the records of a page that may run together if each key keeps its order. Stateless. */
final class KeyOrder {

  private KeyOrder() {}

  /**
   * Returns the records without an output that have no key, or are the first such of their key. A
   * fatal failure holds its key back.
   *
   * <p>If a record must run again because the buffer has dropped its output, this drops the later
   * outputs of its key too, so that the key's last record also runs last.
   */
  static List<CommitLogRecord> select(List<CommitLogRecord> page, ReorderBuffer buffer) {
    var selected = new ArrayList<CommitLogRecord>();
    var blocked = new HashSet<ByteBuffer>();
    for (CommitLogRecord each : page) {
      byte[] bytes = each.key();
      var key = ByteBuffer.wrap(bytes == null ? new byte[0] : bytes);
      if (key.hasRemaining() && blocked.contains(key)) {
        buffer.drop(each.offset());
      } else if (buffer.lacks(each.offset())) {
        selected.add(each);
        blocked.add(key);
      } else if (buffer.isFatal(each.offset())) {
        blocked.add(key);
      }
    }
    return selected;
  }
}
