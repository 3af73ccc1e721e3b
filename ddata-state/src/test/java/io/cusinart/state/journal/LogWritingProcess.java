package io.cusinart.state.journal;

import io.cusinart.api.NodeId;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.storage.NodeStorage;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * A process that appends ever greater numbers to 8 logs at once, removes old ones, and prints
 * {@code stored LOG NUMBER} once each is on the disk. Number and position of an entry are the same.
 */
final class LogWritingProcess {

  static final int LOGS = 8;

  private static final int KEPT_ENTRIES = 1_000;

  private LogWritingProcess() {}

  static DataDirectory open(Path folder) {
    return DataDirectory.open(folder, "c", new NodeId("a"));
  }

  public static void main(String[] args) throws InterruptedException {
    NodeStorage storage = NodeStorage.of(open(Path.of(args[0])), "test");
    for (int i = 0; i < LOGS; i++) {
      appendNext("log" + i, storage.log("log" + i));
    }
    new CountDownLatch(1).await();
  }

  private static void appendNext(String name, AppendLog log) {
    long number = log.append(ByteBuffer.allocate(100).putLong(log.next()).array());
    if (number % KEPT_ENTRIES == 0) {
      log.truncateBefore(number - KEPT_ENTRIES / 2);
    }
    log.sync(failure -> {
      if (failure.isPresent()) {
        System.out.println("failed " + failure.get().getMessage());
      } else {
        System.out.println("stored " + name + " " + number);
        appendNext(name, log);
      }
    });
  }
}
