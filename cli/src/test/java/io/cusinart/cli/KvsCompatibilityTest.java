package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.services.Storage;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.KvsServer;
import io.cusinart.kvs.KvsSettings;
import io.cusinart.kvs.KvsValue;
import io.cusinart.kvs.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Opens files written by commit ea3c4411: the data directory of a halted node, and a backup of its
 * store. Keys named {@code snapshot:*} are in the snapshots of the two shards, keys named {@code
 * log:*} only in their Raft logs. Never regenerate the archive; add another for a new format.
 */
@Tag("cluster")
@ResourceLock(Resources.SYSTEM_PROPERTIES)
final class KvsCompatibilityTest extends CommandFixture {

  private static final String ARCHIVE = "/compatibility/store-ea3c4411.zip";
  private static final Duration CENTURY = Duration.ofDays(36_500);

  @TempDir private Path directory;

  @BeforeEach
  void unpackArchive() throws IOException {
    try (var zip = new ZipInputStream(requireNonNull(getClass().getResourceAsStream(ARCHIVE)))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
    Files.setPosixFilePermissions(
        directory.resolve("data"), PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void storeServiceLogAndBackupOpenWholeAndSurviveAnotherRestart() {
    try (Cusinart node = startNode()) {
      assertServiceFiles(node.services().storage("shop").orElseThrow());
      KvsClient store = openStore(node);
      assertKeys(store);
      assertThat(read(store, "snapshot:7").version()).isEqualTo(2);
      assertThat(read(store, "counter").version()).isEqualTo(37);
      store.asMap().put("new", "value");
    }
    try (Cusinart node = startNode()) {
      KvsClient store = openStore(node);
      assertThat(store.asMap().remove("new")).isEqualTo("value");
      assertKeys(store);

      store.asMap().clear();
      String backup = directory.resolve("kvs.backup").toString();
      assertThat(run("kvs", "--at", node.self().address(), "restore", backup)).as(err).isZero();
      assertKeys(store);
    }
  }

  private Cusinart startNode() {
    String data = directory.resolve("data").toString();
    return Cusinart.start(NodeSettings.defaults().withName("a").withPort(0).withData(data));
  }

  private static KvsClient openStore(Cusinart node) {
    var settings =
        KvsSettings.defaults().withPort(0).withPlacement(new KvsSettings.Placement(2, 3));
    KvsClient store = KvsServer.start(node.services(), settings).client();
    Awaitility.await("both shards have a leader")
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> store.asMap().size() > 0);
    return store;
  }

  private static void assertServiceFiles(Storage files) {
    assertThat(files.read("motto").orElseThrow()).asString(UTF_8).isEqualTo("carpe diem");
    assertThat(files.log("orders").read(1, 1_000))
        .map(bytes -> new String(bytes, UTF_8))
        .containsExactly("order 1", "order 2", "order 3");
  }

  private static void assertKeys(KvsClient store) {
    var expected = new HashMap<>(Map.of("counter", "42", "large", "x".repeat(600_000)));
    for (String prefix : List.of("snapshot:", "log:")) {
      for (int i = 0; i < 20; i++) {
        expected.put(prefix + i, "value " + i);
      }
      expected.put(prefix + "empty", "");
      expected.put(prefix + "century", "x");
      assertThat(read(store, prefix + "empty").remaining()).isEmpty();
      assertThat(read(store, prefix + "century").remaining().orElseThrow())
          .isBetween(CENTURY.minusDays(1), CENTURY);
    }
    assertThat(new HashMap<>(store.asMap())).isEqualTo(expected);
  }

  private static KvsValue read(KvsClient store, String key) {
    return store.blocking().get(Bytes.of(key)).orElseThrow();
  }
}
