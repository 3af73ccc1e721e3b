package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The restarts by a host's supervisor, with a real node. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@EnabledOnOs(OS.LINUX)
final class HangingHostIT {

  @Test
  void nodeIsStartedAgainAfterAHangAndOnRequest(@TempDir Path directory) throws Exception {
    assumeTrue(SshHosts.arePossible(), "needs root, iproute2, nftables and openssh-server");
    try (var hosts = new SshHosts(directory, "ada")) {
      hosts
          .cusinart("up --hosts ada --heap 256m --jvm-option=-XX:TieredStopAtLevel=1")
          .awaitExit(0);
      Path log = hosts.directoryOf("ada").resolve("node.log");

      hosts.act("inside", "ada", "sh", "-c", "kill -STOP " + hosts.pidsOf("ada").getFirst());

      await()
          .atMost(Duration.ofMinutes(13))
          .untilAsserted(() ->
              assertThat(log)
                  .content()
                  .containsSubsequence("has not replied for", "status 137", "node ada is up at"));
      assertThat(hosts.cusinart("status").awaitExit(0)).contains("1 of 1 workers");
      assertThat(log).content().containsOnlyOnce("has not replied for").doesNotContain("refused");

      assertThat(hosts.cusinart("restart ada --force").awaitExit(0)).contains("ada is back");
      assertThat(log).content().containsSubsequence("node ada restarts: ", "status 70");
    }
  }
}
