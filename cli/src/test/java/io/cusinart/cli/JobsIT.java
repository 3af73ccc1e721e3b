package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.JobOptions;
import io.cusinart.api.TaskContext;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.time.Duration;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Runs jobs from client processes on a worker in this JVM, and asks it with the commands. */
@ResourceLock(Resources.SYSTEM_PROPERTIES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(240)
@Tag("slow")
final class JobsIT extends CommandFixture {

  private static final Duration TIMEOUT = Duration.ofSeconds(100);
  private static final String SUBMITTED = "all inputs are submitted";
  private static final CountDownLatch STARTED = new CountDownLatch(1);
  private static final CountDownLatch INTERRUPTED = new CountDownLatch(1);

  private final ProcessGroup group = ProcessGroup.open();
  private final Cusinart worker = Cusinart.start(NodeSettings.defaults().withPort(0));
  private final String at = "--at=" + worker.self().address();

  record Waits() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      STARTED.countDown();
      try {
        new CountDownLatch(1).await();
        return input;
      } finally {
        INTERRUPTED.countDown();
      }
    }
  }

  record Zeros() implements DistributedComputation<Integer, double[]> {
    @Override
    public double[] execute(Integer length, TaskContext task) {
      return new double[length];
    }
  }

  /** A program whose arguments are the worker's address and the name of a job. */
  static final class Program {
    private Program() {}

    static void main(String[] args) {
      try (var client = Cusinart.connect(args[0])) {
        var _ = client.services().beforeLeaving(() -> System.out.println("leaving"));
        var job = JobOptions.named(args[1]);
        if (args[1].equals("large")) {
          client.engine().mapAll(new Zeros(), Collections.nCopies(60, 500_000), job);
        } else {
          client.engine().mapAll(new Zeros(), lengths(3), keyed("zeros", "p/"));
          client.engine().mapAll(new Zeros(), lengths(5), keyed("zeros", "p/"));
          client.engine().mapAll(new Waits(), announcingTheEnd(lengths(50)), job);
        }
      }
    }
  }

  private static List<Integer> lengths(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /**
   * Returns inputs that print a line when a job asks for more than they contain. A job without a
   * result sends each input before it asks for the next, so all tasks are submitted by then.
   */
  private static Collection<Integer> announcingTheEnd(List<Integer> inputs) {
    return new AbstractCollection<>() {
      @Override
      public int size() {
        return inputs.size();
      }

      @Override
      public Iterator<Integer> iterator() {
        Iterator<Integer> remaining = inputs.iterator();
        return new Iterator<>() {
          @Override
          public boolean hasNext() {
            if (!remaining.hasNext()) {
              System.out.println(SUBMITTED);
            }
            return remaining.hasNext();
          }

          @Override
          public Integer next() {
            return remaining.next();
          }
        };
      }
    };
  }

  private static JobOptions keyed(String name, String prefix) {
    return JobOptions.named(name).withKeys((Integer length) -> prefix + length);
  }

  private JavaProcess start(String job, String jvmOption) {
    return group.start(
        JavaCommand.of(Program.class)
            .quickJvm()
            .plusJvmArgs(jvmOption)
            .withArgs(worker.self().address(), job));
  }

  @AfterAll
  void stop() {
    group.close();
    worker.close();
  }

  @Test
  void signalCancelsTheJobOfAClientWithoutWaitingForItsTasks() throws InterruptedException {
    JavaProcess program = start("endless", "-Dcusinart.execution.drain-timeout=10m");
    program.awaitLine(SUBMITTED::equals, "the submission of all inputs", TIMEOUT);
    STARTED.await();

    program.terminate();

    assertThat(program.awaitExit(TIMEOUT)).isEqualTo(143);
    INTERRUPTED.await();
    assertThat(String.join("\n", program.lines()))
        .contains("job [zeros] reused 3 of its 5 results", "tasks cancelled: 50", "leaving")
        .containsOnlyOnce("job [zeros]");
    assertThat(run("jobs", at)).as(err).isZero();
    assertThat(out).containsPattern("cancelled +0 +0 +50 .* endless");
  }

  @Test
  void jobReusesStoredResultsUntilTheyAreDeleted() {
    worker.engine().mapAll(new Zeros(), lengths(120), keyed("sweep", "sweep/"));

    assertThat(run("results", "delete", "--prefix", "sweep/11", at)).as(err).isZero();
    assertThat(out.lines()).containsExactly("results deleted: 11");
    worker.engine().mapAll(new Zeros(), lengths(120), keyed("sweep", "sweep/"));

    assertThat(run("jobs", at)).as(err).isZero();
    assertThat(out).containsPattern("- +0 .* sweep").containsPattern("- +109 .* sweep");
  }

  @Test
  void deletionOfAllResultsMustBeExplicit() {
    assertThat(run("results", "delete", at)).isEqualTo(ExitStatus.MISUSED);
    assertThat(run("results", "delete", "--prefix", "", at)).isEqualTo(ExitStatus.MISUSED);
    assertThat(run("results", "delete", "--prefix", "a", "--all", at))
        .isEqualTo(ExitStatus.MISUSED);
    assertThat(run("results", "delete", "--all", at)).as(err).isZero();
  }

  @Test
  @Tag("long")
  void mapAllWhoseResultsExceedTheHeapNamesStream() {
    JavaProcess program = start("large", "-Xmx128m");

    assertThat(program.awaitExit(TIMEOUT)).isEqualTo(1);
    assertThat(String.join("\n", program.lines()))
        .contains("of 60 results; use engine.stream")
        .doesNotContain("OutOfMemoryError");
  }
}
