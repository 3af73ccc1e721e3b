package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.h2.Driver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits of a program with a JDBC driver and a model that fits into the worker's heap only once. */
@Tag("slow")
final class EditedProgramsIT {

  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import io.cusinart.core.program.*;
      import java.sql.*;

      static class Model {
        static final byte[][] WEIGHTS = new byte[90][1 << 20];
      }

      static String query(Connection connection, TaskContext task) throws SQLException {
        ResultSet row = connection.createStatement().executeQuery("SELECT EDIT");
        row.next();
        boolean found = CompletableFuture.supplyAsync(
            () -> Thread.currentThread().getContextClassLoader().getResource("org/h2/Driver.class") != null).join();
        return row.getInt(1) + " " + Model.WEIGHTS.length + " " + found + " " + ProgramEnvironment.of(task).property("shop").get();
      }

      static class Tasks {
        static String run(ExecutionEngine engine, boolean waits) {
          var connection = PerWorker.of(() -> DriverManager.getConnection("jdbc:h2:mem:shop"));
          return engine.submit((Boolean wait, TaskContext task) -> {
            String result = query(connection.get(task), task);
            if (wait) {
              Process child = new ProcessBuilder("cat").start();
              System.out.println("waiting");
              child.getInputStream().read();
            }
            return result;
          }, waits).join();
        }
      }

      void main(String[] args) {
        try (var client = Cusinart.connect()) {
          IO.println(Tasks.run(client.engine(), args.length > 0));
        }
      }
      """;

  @Test
  void eachRunFindsItsDriverAndHasTheHeapToItself(@TempDir Path directory) throws IOException {
    String library =
        Path.of(URI.create("" + Driver.class.getProtectionDomain().getCodeSource().getLocation()))
            .toString();
    Path app = directory.resolve("App.java");
    try (var _ = new UpProcess(directory, 1, "");
        var programs = new SubmittedPrograms(directory)) {
      Files.writeString(app, APP.replace("EDIT", "1"));
      assertThat(programs.run(0, "submit", "--lib", library, "-Dshop=a", "" + app))
          .contains("1 90 true a");

      Files.writeString(app, APP.replace("EDIT", "2"));
      JavaProcess stopped =
          programs.start("submit", "--lib", library, "-Dshop=b", "" + app, "wait");
      stopped.awaitLine("[node-1] waiting"::equals, "the waiting task", UpProcess.TIMEOUT);
      stopped.terminate();
      stopped.awaitExit(UpProcess.TIMEOUT);

      Files.writeString(app, APP.replace("EDIT", "3"));
      assertThat(programs.run(0, "submit", "--lib", library, "-Dshop=c", "" + app))
          .contains("3 90 true c");
    }
  }
}
