package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A debugger that stops a node of {@code up --debug} in shipped code, through JDI. */
@Tag("long")
final class DebugIT {
  /** A node that is silent for this long is otherwise removed and restarted. */
  private static final Duration SUSPENSION = Duration.ofSeconds(35);

  /** A stuck task is otherwise reported as a leftover within this time. */
  private static final Duration LEFTOVER_REPORT = Duration.ofSeconds(15);

  private static final String APP =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      record Twice() implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer input, TaskContext task) {
          return 2 * input;
        }
      }

      void main() {
        try (var client = Cusinart.connect()) {
          Options there = Options.DEFAULT.withTarget(new Target.Node(new NodeId("node-2")));
          IO.println("result " + client.engine().submit(new Twice(), 21, there).join());
        }
      }
      """;

  private static final String TIMES_OUT =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      record Twice() implements DistributedComputation<Integer, Integer> {
        public Integer execute(Integer input, TaskContext task) {
          return 2 * input;
        }
      }

      void main() {
        try (var client = Cusinart.connect()) {
          Options brief = Options.DEFAULT.withTimeout(Duration.ofSeconds(15));
          client.engine().submit(WORK, 21, brief).join();
        }
      }
      """;

  @Test
  void aProgramWaitsForItsOnlyWorkerAtABreakpoint(@TempDir Path directory) throws Exception {
    try (var up = new UpProcess(directory, 1, "", "--debug");
        var programs = new SubmittedPrograms(directory)) {
      VirtualMachine node = watchTwice(up, "node-1");
      JavaProcess program = submit(programs, directory, APP.replace("node-2", "node-1"));

      var _ = awaitBreakpoint(node, EventRequest.SUSPEND_ALL);
      Awaitility.await().during(SUSPENSION).atMost(UpProcess.TIMEOUT).until(program::alive);
      node.dispose();

      assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isZero();
      assertThat(program.lines()).contains("result 42");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"new Twice()", "DistributedComputation.blocking(new Twice())"})
  void aTaskAtABreakpointTimesOutAndIsNoLeftover(String work, @TempDir Path directory)
      throws Exception {
    try (var up = new UpProcess(directory, 1, "", "--debug");
        var programs = new SubmittedPrograms(directory)) {
      VirtualMachine node = watchTwice(up, "node-1");
      JavaProcess program = submit(programs, directory, TIMES_OUT.replace("WORK", work));

      var _ = awaitBreakpoint(node, EventRequest.SUSPEND_EVENT_THREAD);

      assertThat(program.awaitExit(UpProcess.TIMEOUT)).isOne();
      assertThat(program.lines()).anyMatch(line -> line.contains("cancelled by DEADLINE"));
      up.awaitOutput("status", "stuck tasks: 1");
      Awaitility.await()
          .during(LEFTOVER_REPORT)
          .atMost(UpProcess.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> !up.run("status").out().contains("fix the program"));
      node.dispose();
    }
  }

  @Test
  void aNodeAtABreakpointIsNeitherRemovedNorRestarted(@TempDir Path directory) throws Exception {
    try (var up = new UpProcess(directory, 3, "", "--debug");
        var programs = new SubmittedPrograms(directory)) {
      List<NodeStatus> before = up.nodes();
      VirtualMachine node = watchTwice(up, "node-2");
      JavaProcess program = submit(programs, directory, APP);

      assertThat(awaitBreakpoint(node, EventRequest.SUSPEND_ALL).location().sourceName())
          .isEqualTo("App.java");
      Awaitility.await()
          .during(SUSPENSION)
          .atMost(UpProcess.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> up.run("status").out().contains("node-2"));
      node.dispose();

      assertThat(program.awaitExit(UpProcess.TIMEOUT)).as("%s", program.lines()).isZero();
      assertThat(program.lines()).contains("result 42");
      assertThat(up.nodes()).isEqualTo(before);
      assertThat(Files.readString(directory.resolve("logs/node-2.log")))
          .doesNotContain("was removed");

      up.injectFault("kill", "node-2");
      Awaitility.await().atMost(UpProcess.TIMEOUT).until(() -> isUpAgain(up.nodes().get(1)));
    }
  }

  private static JavaProcess submit(SubmittedPrograms programs, Path directory, String source)
      throws IOException {
    return programs.start("submit", "" + Files.writeString(directory.resolve("App.java"), source));
  }

  /** Attaches to a node, which then reports when it loads the computation. */
  private static VirtualMachine watchTwice(UpProcess up, String name) throws Exception {
    String line = up.awaitLine(name + " accepts a debugger at 127.0.0.1:");
    VirtualMachine node = attach(line.substring(line.lastIndexOf(':') + 1));
    ClassPrepareRequest prepared = node.eventRequestManager().createClassPrepareRequest();
    prepared.addClassFilter("App$Twice");
    prepared.enable();
    return node;
  }

  private static boolean isUpAgain(NodeStatus node) {
    return node.restarts() == 1 && node.state() == NodeStatus.State.UP;
  }

  private static VirtualMachine attach(String port) throws Exception {
    var connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    var arguments = connector.defaultArguments();
    requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
    requireNonNull(arguments.get("port")).setValue(port);
    return connector.attach(arguments);
  }

  /** Sets a breakpoint once the class is loaded, and returns when it is hit. */
  private static BreakpointEvent awaitBreakpoint(VirtualMachine node, int suspendPolicy)
      throws Exception {
    while (true) {
      EventSet events =
          requireNonNull(node.eventQueue().remove(UpProcess.TIMEOUT.toMillis()), "an event");
      for (var event : events) {
        if (event instanceof BreakpointEvent hit) {
          return hit;
        }
        if (event instanceof ClassPrepareEvent loaded) {
          BreakpointRequest breakpoint =
              node.eventRequestManager()
                  .createBreakpointRequest(loaded.referenceType().locationsOfLine(6).getFirst());
          breakpoint.setSuspendPolicy(suspendPolicy);
          breakpoint.enable();
        }
      }
      events.resume();
    }
  }
}
