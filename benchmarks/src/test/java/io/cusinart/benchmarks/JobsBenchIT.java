package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs short jobs on real workers. The figures are not checked. */
@Tag("long")
@Timeout(900)
@ExtendWith(MavenBuildLauncher.class)
final class JobsBenchIT {

  @Test
  void scenariosShareLaunchedWorkersExceptThoseThatKillOne() {
    var out = new StringWriter();
    var err = new StringWriter();
    String command =
        "jobs --only cusinart --rounds 1 --seconds 5 --scenarios kill,restart,join,noop --results none";

    int status = Main.run(command.split(" ", -1), new PrintWriter(out), new PrintWriter(err));

    assertThat(status).as("%s%n%s", err, out).isZero();
    assertThat(err.toString())
        .containsSubsequence(
            ": starting",
            "no-ops [",
            "joined at [",
            ": starting",
            "joined again at ",
            ": starting",
            "kill: ");
    assertThat(out.toString())
        .containsPattern("one worker is killed +x ideal +[0-9]+\\.[0-9]{2}\n")
        .containsPattern("longest pause +ms +[0-9]")
        .doesNotContain("equal workers", "-Xmx");
    assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive)).isEmpty();
  }
}
