package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code up --hosts} with the source file of a peer actor. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
final class ActorsOnHostsIT {

  private static final String PROGRAM =
      """
      void main() {
        try (var cluster = io.cusinart.core.Cusinart.connect()) {
          IO.println(cluster.engine().mapAll((String key, io.cusinart.api.TaskContext task) -> {
            Store store = task.service(Store.class);
            return store.set(key, "tea") + " copies of " + store.get(key).orElseThrow();
          }, List.of("drink")));
        }
      }
      """;

  @TempDir private Path directory;

  @Test
  void nodesRestartOnlyAfterAnEditAndThenRunIt() throws IOException, InterruptedException {
    assumeTrue(SshHosts.arePossible(), "needs root, iproute2, nftables and openssh-server");
    String store = Files.readString(Path.of("../examples/Store.java"));
    try (var lab = new SshHosts(directory, "ada", "bo")) {
      Path source = Files.writeString(lab.work().resolve("Store.java"), store);
      lab.cusinart("up --hosts ada,bo --heap 256m --lib Store.java").awaitExit(0);
      List<Long> running = lab.pidsOf("ada", "bo");
      lab.cusinart("up --hosts ada,bo").awaitExit(0);
      assertThat(lab.pidsOf("ada", "bo")).isEqualTo(running);

      Files.writeString(source, store.replace("of(value.text())", "of(value.text() + '!')"));
      lab.cusinart("up --hosts ada,bo").awaitExit(0);
      Files.writeString(lab.work().resolve("Use.java"), PROGRAM);
      assertThat(lab.cusinart("submit Use.java").awaitExit(0)).contains("[2 copies of tea!]");
    }
  }
}
