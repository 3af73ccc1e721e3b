package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The exit status of submitted programs that leave an object without a commit. */
@Tag("slow")
final class UnfinishedObjectsIT {

  private static final String LOST = "[reports/total] was neither committed nor discarded";

  private static final String APP =
      """
      import io.cusinart.core.Cusinart;
      import io.cusinart.files.*;

      static boolean write(ObjectStore store, boolean commits) throws IOException {
        try (ObjectWriter writer = store.create("reports", "total")) {
          writer.write(42);
          return commits && writer.commit().size() == 1;
        }
      }

      void main(String[] args) throws IOException {
        var client = Cusinart.connect();
        ObjectStore store = ObjectStores.open(client);
        store.createBucket("reports");
        switch (args[0]) {
          case "commits" -> write(store, true);
          case "forgets" -> write(store, false);
          case "throws" -> throw new IOException("own failure " + write(store, false));
          default -> client.engine().submit((commits, task) -> write(task.service(ObjectStore.class), commits), false).join();
        }
      }
      """;

  @Test
  void aProgramThatLeavesItsClientOpenFailsOnlyIfAnObjectIsLost(@TempDir Path directory)
      throws IOException {
    String app = Files.writeString(directory.resolve("App.java"), APP).toString();
    try (var _ = new UpProcess(directory, 1, "", "--service", "files");
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", app, "commits")).noneMatch(line -> line.contains(LOST));
      assertThat(programs.run(1, "submit", app, "forgets"))
          .filteredOn(line -> line.contains(LOST))
          .hasSize(1);
      assertThat(programs.run(1, "submit", app, "throws"))
          .anyMatch(line -> line.contains("own failure"))
          .noneMatch(line -> line.contains(LOST));
      assertThat(programs.run(1, "submit", "--isolate", app, "task"))
          .anyMatch(line -> line.contains(LOST));
    }
  }
}
