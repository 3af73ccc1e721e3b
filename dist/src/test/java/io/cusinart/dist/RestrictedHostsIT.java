package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code up --hosts} with strict firewalls and SSH servers, and a Java that cannot start TLS. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
final class RestrictedHostsIT {

  private static final String PROGRAM =
      """
      import io.cusinart.api.*;

      void main() {
        try (var cluster = io.cusinart.core.Cusinart.connect()) {
          var workers = new TreeSet<String>();
          while (workers.size() < 2) {
            workers.addAll(cluster.engine().mapAll(
                (Integer _, TaskContext task) -> task.node().toString(), Collections.nCopies(100, 0)));
          }
          IO.println(workers);
        }
      }
      """;

  @TempDir private Path directory;

  @BeforeAll
  static void requireNamespaces() throws IOException, InterruptedException {
    assumeTrue(SshHosts.arePossible(), "needs root, iproute2, nftables and openssh-server");
  }

  @Test
  void oneLoginChecksAHostAndFindsThatItForwardsNoPorts() throws IOException {
    try (var lab = new SshHosts(directory, "ada")) {
      lab.act("set_sshd_option", "ada", "AllowTcpForwarding no");

      assertThat(lab.errorsOf("up --hosts ada"))
          .singleElement()
          .asString()
          .contains("forwards no ports");
      assertThat(lab.act("count_logins", "ada").strip()).isEqualTo("1");
    }
  }

  @Test
  void nodesNeedTwoPortsAndOneSessionAndOutliveAFailedTrial() throws IOException {
    try (var lab = new SshHosts(directory, "ada", "bo")) {
      lab.act("set_sshd_option", "bo", "MaxSessions 1");
      lab.act("allow_only_ports", "ada", "22,7000,7001");
      lab.act("allow_only_ports", "bo", "22,7000,7001");
      lab.cusinart("up --hosts ada,bo --heap 256m").awaitExit(0);
      assertThat(lab.act("count_logins", "ada").strip())
          .as("the steps and a tunnel")
          .isEqualTo("2");

      List<Long> running = lab.pidsOf("ada", "bo");
      Path policy =
          Files.writeString(directory.resolve("java.security"), "include /missing/java.config");
      assertThat(lab.errorsOf("up --hosts ada --jvm-option=-Djava.security.properties=" + policy))
          .hasSize(2)
          .allSatisfy(
              line -> assertThat(line).contains("cannot run a node", "/missing/java.config"));
      assertThat(lab.pidsOf("ada", "bo")).isEqualTo(running);

      Files.writeString(lab.work().resolve("Both.java"), PROGRAM);
      String name =
          lab.cusinart("submit --detach Both.java").awaitOutput("Both-\\w+@(ada|bo)").group();
      assertThat(lab.cusinart("attach " + name).awaitExit(0)).contains("[ada, bo]");
    }
  }
}
