package io.cusinart.benchmarks.placement;

import static io.cusinart.benchmarks.placement.EventClock.MILLI;
import static io.cusinart.benchmarks.placement.EventClock.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Options;
import io.cusinart.benchmarks.placement.WorkerPlan.Fault;
import io.cusinart.benchmarks.placement.WorkerPlan.Kind;
import io.cusinart.core.submission.TaskGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One client repeats a {@code mapAll} of about 12 s, while the first of four workers is faulty. */
@Tag("pure")
final class FatalProbesTest {

  private static JobPlan job(TaskGroup.Kind kind, int threads, JobPlan.End end) {
    return new JobPlan(
        "job",
        kind,
        Options.DEFAULT.withTimeout(Duration.ofSeconds(30)),
        Collections.nCopies(3 * threads * 20, JobPlan.Input.of(600 * MILLI, end)));
  }

  private static List<JobPlan> mapAll(int times, int threads) {
    return new ArrayList<>(
        Collections.nCopies(times, job(TaskGroup.Kind.MAP_ALL, threads, JobPlan.End.RETURNS)));
  }

  private static List<JobRun> run(List<JobPlan> program, int threads, Fault... faults) {
    WorkerPlan sound = WorkerPlan.near(threads);
    var cluster =
        new ClusterModel(List.of(WorkerPlan.near(threads, faults), sound, sound, sound), 1);
    cluster.addProgram(0, 0, program);
    return cluster.run().jobs;
  }

  private static long startsOnFirstWorker(JobRun job) {
    return job.inputs.stream()
        .flatMap(input -> input.starts.stream())
        .filter(start -> start.worker() == 0)
        .count();
  }

  @ParameterizedTest
  @CsvSource({"BROKEN, 8, 2", "BROKEN, 2, 3", "HANGING, 2, 2"})
  void onlyTheFirstJobsFail(Kind fault, int threads, int failing) {
    List<JobRun> jobs = run(mapAll(10, threads), threads, new Fault(fault, 0, WorkerPlan.FOREVER));

    assertThat(jobs)
        .map(JobRun::isCancelled)
        .startsWith(true)
        .endsWith(Collections.nCopies(10 - failing, false).toArray(Boolean[]::new));
  }

  @Test
  void aRepairedWorkerIsUsedAgainAfterMinutes() {
    List<JobRun> jobs = run(mapAll(16, 2), 2, new Fault(Kind.BROKEN, 0, 20 * SECOND));

    assertThat(startsOnFirstWorker(jobs.get(8))).isZero();
    assertThat(startsOnFirstWorker(jobs.getLast())).isGreaterThan(20);
  }

  @Test
  void aJobThatSurvivesAFailedProbeFindsTheRepairAtOnce() {
    List<JobPlan> program = mapAll(7, 2);
    program.add(job(TaskGroup.Kind.MAP, 2, JobPlan.End.RETURNS));

    assertThat(
            startsOnFirstWorker(run(program, 2, new Fault(Kind.BROKEN, 0, 20 * SECOND)).getLast()))
        .isGreaterThan(20);
  }

  @Test
  void jobsThatFailForTheirInputsCostNoWorker() {
    List<JobPlan> program = mapAll(1, 2);
    program.addAll(0, Collections.nCopies(20, job(TaskGroup.Kind.MAP_ALL, 2, JobPlan.End.THROWS)));

    assertThat(run(program, 2).getLast().inputs)
        .map(input -> input.starts.getLast().worker())
        .contains(0, 1, 2, 3);
  }
}
