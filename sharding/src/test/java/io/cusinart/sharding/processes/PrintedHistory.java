package io.cusinart.sharding.processes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.linearizability.Operation;
import io.cusinart.sharding.replication.ShardHistory;
import java.util.HashMap;
import java.util.Map;

/** The operations that processes of {@link RegisterNodeMain} have printed. Thread-safe. */
final class PrintedHistory {

  private record Client(long process, String register) {}

  private final ShardHistory ended = new ShardHistory(System::nanoTime);
  private final Map<Client, Operation> open = new HashMap<>();

  /**
   * For each register, the invocation of the latest acknowledged command, and of the latest failed
   * call.
   */
  private final Map<String, Long> lastWritten = new HashMap<>();

  private final Map<String, Long> lastFailed = new HashMap<>();

  synchronized void add(long process, String line) {
    String[] words = line.split(" ", 5);
    long nanos = Long.parseLong(words[1]);
    var client = new Client(process, words[2]);
    if (words[3].equals("invoke")) {
      open.put(client, Operation.withoutReply(nanos, words[4]));
      return;
    }
    Operation invoked = requireNonNull(open.remove(client), line);
    if (words[3].equals("ok")) {
      addReply(
          client.register, new Operation(invoked.invoked(), nanos, invoked.request(), words[4]));
      return;
    }
    lastFailed.merge(client.register, invoked.invoked(), Math::max);
    if (words[3].equals("unknown")) {
      ended.add(client.register, invoked);
    }
  }

  private void addReply(String register, Operation operation) {
    ended.add(register, operation);
    if (!operation.request().equals("read")) {
      lastWritten.merge(register, operation.invoked(), Math::max);
    }
  }

  /** Returns the number of registers with an acknowledged command that was invoked after a time. */
  synchronized long writtenSince(long nanos) {
    return lastWritten.values().stream().filter(each -> each > nanos).count();
  }

  synchronized long failedSince(long nanos) {
    return lastFailed.values().stream().filter(each -> each > nanos).count();
  }

  /** Checks the history, after all processes have ended. */
  synchronized void assertLinearizable() {
    open.forEach((client, operation) -> ended.add(client.register, operation));
    assertThat(ended.violations()).as("registers whose history is not linearizable").isEmpty();
    System.out.println(ended.completed() + " operations are linearizable");
  }
}
