package io.cusinart.core.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.storage.datadir.DataDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of a service in a real directory. */
@Timeout(30)
final class NodeStorageTest {

  private final Path folder;
  private DataDirectory data;
  private NodeStorage storage;

  NodeStorageTest(@TempDir Path folder) {
    this.folder = folder;
    open("a");
  }

  private void open(String node) {
    data = DataDirectory.open(folder.resolve(node), "c", new NodeId(node));
    storage = NodeStorage.of(data, "test");
  }

  @AfterEach
  void close() {
    storage.close();
    data.close();
  }

  private void reopen() {
    close();
    open("a");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static List<String> read(AppendLog log) {
    return log.read(log.first(), Integer.MAX_VALUE).stream()
        .map(each -> new String(each, StandardCharsets.UTF_8))
        .toList();
  }

  private static Optional<RuntimeFailure> sync(AppendLog log) throws Exception {
    var result = new CompletableFuture<Optional<RuntimeFailure>>();
    log.sync(result::complete);
    return result.get(10, TimeUnit.SECONDS);
  }

  @Test
  void entriesAreReadBeforeAndAfterARestart() throws Exception {
    AppendLog log = storage.log("group 1");
    assertThat(log.first()).isEqualTo(1);
    for (String each : List.of("a", "b", "c", "d")) {
      var _ = log.append(bytes(each));
    }
    log.truncateFrom(4);
    log.truncateBefore(2);
    assertThat(read(log)).containsExactly("b", "c");
    assertThat(sync(log)).isEmpty();

    reopen();
    log = storage.log("group 1");
    assertThat(read(log)).containsExactly("b", "c");
    assertThat(log.append(bytes("e"))).isEqualTo(4);
    assertThat(read(log)).containsExactly("b", "c", "e");
    assertThat(storage.logs()).containsExactly("group 1");
  }

  @Test
  void entriesThatAreNoLongerInMemoryAreReadFromTheDisk() throws Exception {
    AppendLog log = storage.log("long");
    for (int i = 1; i <= 5_000; i++) {
      var _ = log.append(bytes(i + "x".repeat(i % 100)));
    }
    assertThat(sync(log)).isEmpty();
    for (int i = 5_001; i <= 6_000; i++) {
      var _ = log.append(bytes(i + "x".repeat(i % 100)));
    }

    List<String> all = read(log);
    assertThat(all).hasSize(6_000);
    for (int i = 1; i <= 6_000; i++) {
      assertThat(all.get(i - 1)).isEqualTo(i + "x".repeat(i % 100));
    }
    assertThat(log.read(3, 1)).hasSize(1);
    assertThat(log.read(100, 100)).as("entries of 3, 4, 5 … bytes").hasSize(11);
  }

  @Test
  void positionsOutsideTheLogAreRejected() {
    AppendLog log = storage.log("short");
    var _ = log.append(bytes("a"));
    log.truncateBefore(10);

    assertThat(log.next()).isEqualTo(10);
    assertThatThrownBy(() -> log.read(10, 1))
        .isInstanceOf(IndexOutOfBoundsException.class)
        .hasMessageContaining("[short]");
    assertThatThrownBy(() -> log.truncateFrom(9)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.truncateFrom(11)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.append(new byte[LogRecord.MAX_ENTRY_BYTES + 1]))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("at most");
  }

  @Test
  void logIsOpenOnceUntilItIsClosedOrDeleted() throws Exception {
    AppendLog log = storage.log("one");
    var _ = log.append(bytes("a"));
    assertThatThrownBy(() -> storage.log("one")).hasMessageContaining("[one] is open");
    log.close();
    assertThatThrownBy(() -> log.append(bytes("b"))).hasMessageContaining("[one] is closed");

    AppendLog again = storage.log("one");
    assertThat(read(again)).containsExactly("a");
    again.delete();
    assertThat(storage.logs()).isEmpty();
    AppendLog fresh = storage.log("one");
    assertThat(fresh.next()).isEqualTo(1);
    var _ = fresh.append(bytes("new"));
    assertThat(sync(fresh)).isEmpty();
    reopen();
    assertThat(read(storage.log("one"))).containsExactly("new");
  }

  /** Turns red when the owner is not checked. */
  @Test
  void logsOfAnotherNodeAreRejected() throws IOException {
    var _ = storage.log("one");
    close();
    open("b");
    Path moved = storage.directory();
    Files.move(folder.resolve("a/parts/test/logs"), moved.resolve("logs"));

    assertThatThrownBy(() -> storage.log("one"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("are those of node a of cluster c, not of node b of cluster c");
  }

  @Test
  void smallFilesAreReplacedAndRead() {
    assertThat(storage.read("member")).isEmpty();
    storage.replace("member", bytes("one"));
    storage.replace("member", bytes("two"));
    reopen();

    assertThat(storage.read("member")).contains(bytes("two"));
    for (String name : List.of("../member", "logs.lock", "", ".hidden")) {
      assertThatThrownBy(() -> storage.replace(name, bytes("x")))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void closedStorageReportsThatNothingMoreIsStored() throws Exception {
    AppendLog log = storage.log("one");
    storage.close();

    assertThat(sync(log))
        .hasValueSatisfying(failure ->
            assertThat(failure)
                .isInstanceOf(RuntimeFailure.Indeterminate.class)
                .hasMessageContaining("shutting down"));
    assertThatThrownBy(() -> storage.log("two")).hasMessageContaining("is closed");
  }
}
