package io.cusinart.state.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cusinart.core.TestSeed;
import io.cusinart.core.storage.DiskFullException;
import io.cusinart.core.storage.SegmentWriter;
import io.cusinart.core.storage.SimulatedDisk;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Tests a journal on a disk that may fail at any call: acknowledged values survive, and no others
 * appear. {@code -Dcusinart.test.seed} repeats a scenario.
 */
@Tag("pure")
@Tag("slow")
final class JournalCrashTest {

  private static final int SOME = 3_000;
  private static final int MANY = 100_000;

  private static final Journal.Settings SETTINGS =
      new Journal.Settings("node a of cluster c", 8_192, InstantSource.system());

  private static final Logger LOG = (Logger) LoggerFactory.getLogger(SegmentWriter.class);

  /** A warning is logged for each crash. */
  @BeforeAll
  static void quiet() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void loud() {
    LOG.setLevel(null);
  }

  /** Several runs of a node on the same disk, with a record of the values that must be there. */
  private static final class Scenario {
    private final Random random;
    private final SimulatedDisk disk;
    private final Map<String, Long> acknowledged = new HashMap<>();
    private final Map<String, Long> attempted = new HashMap<>();
    private int powerCuts;

    Scenario(long seed, Consumer<SimulatedDisk> fault) {
      random = new Random(seed);
      disk = new SimulatedDisk(random);
      fault.accept(disk);
    }

    void run() {
      for (int i = 0; i < 4; i++) {
        disk.cutPowerAfter(random.nextInt(120));
        if (random.nextInt(4) == 0) {
          disk.failForceAfter(random.nextInt(30));
        }
        try {
          work();
        } catch (IOException _) {
          // The process restarts, but the page cache of the system survives.
          disk.failForceAfter(Long.MAX_VALUE);
        } catch (SimulatedDisk.PowerCut _) {
          powerCuts++;
          disk.restart();
        }
      }
      disk.cutPowerAfter(Long.MAX_VALUE);
      disk.failForceAfter(Long.MAX_VALUE);
      disk.holdAtMost(Long.MAX_VALUE);
      try {
        check(Journal.open(disk, NumberedValue.CODEC, SETTINGS));
      } catch (IOException broken) {
        throw new AssertionError(broken);
      }
    }

    private void work() throws IOException {
      Journal<NumberedValue> journal = Journal.open(disk, NumberedValue.CODEC, SETTINGS);
      check(journal);
      for (int i = random.nextInt(100); i > 0; i--) {
        disk.holdAtMost(random.nextInt(10) == 0 ? disk.used() : Long.MAX_VALUE);
        write(journal);
      }
    }

    private void write(Journal<NumberedValue> journal) throws IOException {
      var frame = new FrameBuilder<NumberedValue>();
      var written = new HashMap<String, Long>();
      for (int i = random.nextInt(4); i > 0; i--) {
        String name = "d" + random.nextInt(12);
        long next = attempted.getOrDefault(name, 0L) + 1 + random.nextInt(3);
        if (!written.containsKey(name)) {
          written.put(name, next);
          attempted.put(name, next);
          journal.addEntry(frame, name, new NumberedValue(next));
        }
      }
      try {
        journal.write(frame);
        acknowledged.putAll(written);
      } catch (DiskFullException _) {
        // Rejected; the next value includes this one.
      }
    }

    private void check(Journal<NumberedValue> journal) {
      assertThat(disk.setAside()).as("journals moved aside").isZero();
      Map<String, NumberedValue> found = journal.values();
      acknowledged.forEach((name, number) ->
          assertThat(found).as("acknowledged value %s", number).containsKey(name));
      found.forEach((name, value) -> {
        assertThat(value.number())
            .as(name)
            .isBetween(acknowledged.getOrDefault(name, 1L), attempted.getOrDefault(name, 0L));
        // A value that was read must not be lost later.
        acknowledged.put(name, value.number());
      });
    }
  }

  private static int runScenarios(int count, Consumer<SimulatedDisk> fault) {
    long first = TestSeed.get();
    int powerCuts = 0;
    for (int i = 0; i < count; i++) {
      var scenario = new Scenario(first + i, fault);
      try {
        scenario.run();
      } catch (RuntimeException | Error wrong) {
        throw new AssertionError("with -Dcusinart.test.seed=" + (first + i), wrong);
      }
      powerCuts += scenario.powerCuts;
    }
    return powerCuts;
  }

  /**
   * Turns red when a frame is acknowledged before it was forced, when the last frame is not
   * rewritten at a start, or when a torn frame counts as corrupt.
   */
  @Test
  void acknowledgedValuesSurviveCrashes() {
    assertThat(runScenarios(SOME, _ -> {})).as("power cuts").isGreaterThan(SOME);
  }

  /**
   * Turns red when a start deletes the segments that the last frame no longer needs before that
   * frame was forced again. About one in 10,000 scenarios detects this.
   */
  @Test
  @Tag("long")
  void acknowledgedValuesSurviveManyCrashes() {
    assertThat(runScenarios(MANY, _ -> {})).as("power cuts").isGreaterThan(MANY);
  }

  /** Checks the test itself: it must fail on a disk that ignores forces. */
  @Test
  void crashTestDetectsADiskThatIgnoresForces() {
    assertThatThrownBy(() -> runScenarios(SOME, SimulatedDisk::forgetForces))
        .isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> runScenarios(SOME, SimulatedDisk::forgetNames))
        .isInstanceOf(AssertionError.class);
  }
}
