package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the time zone and locale of the nodes of {@code up --hosts}. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
final class HostsLocaleIT {

  private static final String PLACES =
      """
      import io.cusinart.api.*;

      void main() {
        try (var cluster = io.cusinart.core.Cusinart.connect()) {
          DistributedComputation<Integer, String> place =
              (_, task) -> task.node().value() + " " + ZoneId.systemDefault() + " %.1f".formatted(1.5);
          var places = new TreeSet<String>();
          while (places.size() < 2) {
            places.addAll(cluster.engine().mapAll(place, IntStream.range(0, 100).boxed().toList()));
          }
          IO.println(places);
        }
      }
      """;

  /** Runs {@code up} as a user who speaks German in Tokyo. */
  private static void up(SshHosts lab, String... options) throws IOException {
    List<String> command =
        List.of(
            "env",
            "TZ=Asia/Tokyo",
            "CUSINART_OPTS=-Xshare:auto -Duser.language=de",
            lab.libraries().resolveSibling("bin/cusinart").toString(),
            "up");
    var _ = lab.onLaptop(Stream.concat(command.stream(), Stream.of(options)).toList()).awaitExit(0);
  }

  @Test
  void nodesHaveThoseOfTheirUserUnlessAnOptionNamesOthers(@TempDir Path directory)
      throws IOException, InterruptedException {
    assumeTrue(SshHosts.arePossible(), "needs root, iproute2, nftables and openssh-server");
    try (var lab = new SshHosts(directory, "ada", "bo")) {
      Files.writeString(lab.work().resolve("Places.java"), PLACES);
      up(lab, "--hosts", "ada=198.18.0.11", "--heap", "256m");
      up(lab, "--hosts", "bo");

      assertThat(lab.cusinart("submit Places.java").awaitExit(0))
          .contains("[ada Asia/Tokyo 1,5, bo Asia/Tokyo 1,5]");

      up(lab, "--hosts", "ada,bo", "--jvm-option=-Duser.timezone=Europe/Lisbon");

      assertThat(lab.cusinart("submit Places.java").awaitExit(0))
          .contains("[ada Europe/Lisbon 1,5, bo Europe/Lisbon 1,5]");
    }
  }
}
