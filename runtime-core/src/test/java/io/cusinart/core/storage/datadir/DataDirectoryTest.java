package io.cusinart.core.storage.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.LogRecorder;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.storage.datadir.MembersFile.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryTest {

  private static final NodeId A = new NodeId("a");

  @RegisterExtension private final LogRecorder log = new LogRecorder(MembersFile.class.getName());

  @TempDir private Path temporary;

  private Path path() {
    return temporary.resolve("room");
  }

  private DataDirectory open() {
    return DataDirectory.open(path(), "c", A);
  }

  private void assertRejected(String cluster, String node, String... parts) {
    assertThatThrownBy(() -> DataDirectory.open(path(), cluster, new NodeId(node)))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll(parts)
        .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(1));
  }

  @Test
  void dataDirectoryIsCreatedForItsOwnerOnlyAndCountsStarts() throws IOException {
    try (DataDirectory data = open()) {
      assertThat(data.starts()).isEqualTo(1);
      assertThat(data.path()).isEqualTo(path());
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path())))
          .isEqualTo("rwx------");
    }
    try (DataDirectory data = open()) {
      assertThat(data.starts()).isEqualTo(2);
    }
  }

  @Test
  void partsArePrivateInADirectoryThatKeepsItsMode() throws IOException {
    var openToAll = PosixFilePermissions.fromString("rwxr-xr-x");
    var ownerOnly = PosixFilePermissions.fromString("rwx------");
    Files.setPosixFilePermissions(Files.createDirectory(path()), openToAll);
    Path parts = path().resolve("parts");
    try (DataDirectory data = open()) {
      assertThat(data.of("kvs")).hasParent(parts);
    }
    assertThat(Files.getPosixFilePermissions(parts)).isEqualTo(ownerOnly);

    Files.setPosixFilePermissions(parts, openToAll);
    open().close();

    assertThat(Files.getPosixFilePermissions(parts)).isEqualTo(ownerOnly);
    assertThat(Files.getPosixFilePermissions(path())).isEqualTo(openToAll);
  }

  /** Turns red when node.id is not compared. */
  @Test
  void dataDirectoryOfAnotherNodeOrClusterIsRejected() {
    open().close();

    assertRejected("c", "b", "is that of node a of cluster c, not of b of c", "--data");
    assertRejected("d", "a", "is that of node a of cluster c, not of a of d");
    open().close();
  }

  /** Turns red when the directory is not locked: two nodes would write the same files. */
  @Test
  void dataDirectoryInUseCannotBeOpenedAgain() {
    try (DataDirectory _ = open()) {
      assertRejected("c", "a", "is in use by a node that runs; stop that node");
    }
    open().close();
  }

  /**
   * Turns red when the second node opens the lock file: closing it releases the first node's lock,
   * and a node in another process could write the same files.
   */
  @Test
  @EnabledOnOs(OS.LINUX)
  void rejectedSecondNodeLeavesTheLockOfTheFirst() throws IOException {
    try (DataDirectory _ = open()) {
      assertRejected("c", "a", "is in use by a node that runs; stop that node");

      Object inode = Files.getAttribute(path().resolve(DataDirectory.LOCK_FILE), "unix:ino");
      assertThat(Path.of("/proc/locks")).content().contains(":" + inode + " ");
    }
  }

  /** Turns red when a directory is only identified by its path. */
  @Test
  void dataDirectoryIsLockedUnderAllItsPaths() throws IOException {
    try (DataDirectory _ = open()) {
      Path link = Files.createSymbolicLink(temporary.resolve("link"), path());

      assertThatThrownBy(() -> DataDirectory.open(link, "c", A)).hasMessageContaining("is in use");
    }
  }

  /** Turns red when the permissions of an existing directory are changed. */
  @Test
  void permissionsOfAnExistingDataDirectoryAreKept() throws IOException {
    var ofGroup = PosixFilePermissions.fromString("rwxrwx---");
    Files.createDirectories(path());
    Files.setPosixFilePermissions(path(), ofGroup);
    try (DataDirectory data = open()) {
      assertThat(Files.getPosixFilePermissions(data.path())).isEqualTo(ofGroup);
    }
  }

  /** Turns red when a directory without node.id is taken for empty. */
  @Test
  void filesOfANodeWithoutItsIdFileAreRejected() throws IOException {
    try (DataDirectory data = open()) {
      data.of("log");
    }
    Files.delete(path().resolve(DataDirectory.ID_FILE));

    assertRejected("c", "a", "has parts of a node but no node.id", "restore that file");
  }

  @Test
  void directoryWithUnrelatedFilesIsInitialized() throws IOException {
    Files.createDirectories(path());
    Files.writeString(path().resolve("node.log"), "a line");
    try (DataDirectory data = open()) {
      assertThat(data.starts()).isEqualTo(1);
    }
    assertThat(path().resolve("node.log")).hasContent("a line");
  }

  @Test
  void malformedIdFileIsRejectedAndNotChanged() throws IOException {
    for (String text :
        List.of(
            "",
            "format = 2\ncluster = c\nnode = a\nstarts = 1",
            "\u0000\u0001",
            "format = 1\ncluster = c\nnode = \nstarts = 1",
            "format = 1\ncluster = c\nnode = a\nstarts = x")) {
      Files.createDirectories(path());
      Files.writeString(path().resolve(DataDirectory.ID_FILE), text);

      assertRejected("c", "a", "node.id cannot be read", "newer version");
      assertThat(path().resolve(DataDirectory.ID_FILE)).hasContent(text);
    }
  }

  @Test
  void fileInPlaceOfTheDataDirectoryIsRejected() throws IOException {
    Files.writeString(path(), "a file");

    assertRejected("c", "a", "is not a directory; choose another one");
  }

  /** Simulates a crash between writing the new file and renaming it. */
  @Test
  void interruptedWriteOfTheIdFileChangesNothing() throws IOException {
    open().close();
    Path unfinished = path().resolve(DataDirectory.ID_FILE + AtomicFile.TEMPORARY_SUFFIX);
    Files.writeString(unfinished, "form");

    try (DataDirectory data = open()) {
      assertThat(data.starts()).isEqualTo(2);
    }
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void knownMembersAreStoredInTheDataDirectory() {
    var others = List.of(new HostPort("h", 2), new HostPort("[::1]", 3));
    try (DataDirectory data = open()) {
      assertThat(data.members().memory()).isEqualTo(Memory.NONE);
      data.members().port(7);
      data.members().others(others);
    }
    try (DataDirectory data = open()) {
      assertThat(data.members().memory().port()).isEqualTo(7);
      assertThat(data.members().memory().others()).containsExactlyInAnyOrderElementsOf(others);
    }
  }

  @Test
  void malformedEntriesOfTheMembersFileAreIgnored() throws IOException {
    open().close();
    Files.writeString(
        path().resolve(MembersFile.FILE), "port 99999\nmember nonsense\nmember h:1\n?");

    try (DataDirectory data = open()) {
      assertThat(data.members().memory()).isEqualTo(new Memory(0, List.of(new HostPort("h", 1))));
    }
  }

  /** The first write fails because a directory is in the way; the next one succeeds. */
  @Test
  void failedWriteOfTheMembersFileIsRepeatedWithTheNextUpdate() throws IOException {
    try (DataDirectory data = open()) {
      Path file = path().resolve(MembersFile.FILE);
      Path obstacle = path().resolve(MembersFile.FILE + AtomicFile.TEMPORARY_SUFFIX);
      Path within = Files.createDirectories(obstacle.resolve("within"));
      data.members().port(7);
      await("a failure")
          .untilAsserted(
              () -> assertThat(log.lines()).anyMatch(line -> line.contains("not be written")));
      Files.delete(within);
      Files.delete(obstacle);
      data.members().port(8);

      await("the second").untilAsserted(() -> assertThat(file).content().contains("port 8"));
    }
  }

  @Test
  void partsOfANodeHaveSeparateDirectories() {
    try (DataDirectory data = open()) {
      assertThat(data.of("kvs-1")).isDirectory().hasParent(path().resolve("parts"));
      assertThatThrownBy(() -> data.of("../x")).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
