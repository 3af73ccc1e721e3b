package io.cusinart.state.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link Scenario} for each of several consecutive seeds. */
final class ReplicationSimulationTest {
  @TempDir private Path folder;

  /** Each scenario gets a directory of its own, because the replicas store their identities. */
  private CallHistory run(long seed) throws IOException {
    var scenario = new Scenario(seed, Files.createTempDirectory(folder, "scenario"));
    try {
      return scenario.run();
    } catch (RuntimeException | AssertionError failed) {
      throw new AssertionError(
          "repeat with %s%n%s%n%s".formatted(TestSeed.option(seed), failed, scenario.describe()),
          failed);
    }
  }

  @Test
  void everyReadAgreesWithTheWrites() throws IOException {
    for (int i = 0; i < TestSeed.count(6); i++) {
      CallHistory history = run(TestSeed.get() + i);
      assertThat(history.reads()).isPositive();
      assertThat(history.awaitedTokens()).isPositive();
    }
  }

  @Test
  @Tag("slow")
  void seedRepeatsItsScenarioExactly() throws IOException {
    assertThat(run(TestSeed.get()).fingerprint()).isEqualTo(run(TestSeed.get()).fingerprint());
  }

  @Test
  @Tag("long")
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void everyReadAgreesWithTheWritesForMinutes() throws IOException {
    double minutes =
        Double.parseDouble(System.getProperty("cusinart.test.simulation-minutes", "1"));
    long deadline = System.nanoTime() + (long) (minutes * TimeUnit.MINUTES.toNanos(1));
    long seed = TestSeed.get();
    long reads = 0;
    do {
      reads += run(seed++).reads();
    } while (System.nanoTime() - deadline < 0);
    System.out.printf(
        "replication: seeds %d to %d, %d reads checked%n", TestSeed.get(), seed - 1, reads);
  }
}
