package io.cusinart.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.testkit.process.JavaProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A debugger that stops a node of {@code up --debug} in shipped code, through JDI. */
@Tag("long")
final class DebugIT {
  /** A node that is silent for this long is otherwise removed and restarted. */
  private static final Duration SUSPENSION = Duration.ofSeconds(35);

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

  @Test
  void aNodeAtABreakpointIsNeitherRemovedNorRestarted(@TempDir Path directory) throws Exception {
    try (var up = new UpProcess(directory, 3, "", "--debug");
        var programs = new SubmittedPrograms(directory)) {
      List<NodeStatus> before = up.nodes();
      String line = up.awaitLine("node-2 accepts a debugger at 127.0.0.1:");
      VirtualMachine node = attach(line.substring(line.lastIndexOf(':') + 1));
      ClassPrepareRequest prepared = node.eventRequestManager().createClassPrepareRequest();
      prepared.addClassFilter("App$Twice");
      prepared.enable();
      JavaProcess program =
          programs.start("submit", "" + Files.writeString(directory.resolve("App.java"), APP));

      assertThat(awaitBreakpoint(node).location().sourceName()).isEqualTo("App.java");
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

  /** Sets a breakpoint once the class is loaded, and returns when it has suspended all threads. */
  private static BreakpointEvent awaitBreakpoint(VirtualMachine node) throws Exception {
    while (true) {
      EventSet events =
          requireNonNull(node.eventQueue().remove(UpProcess.TIMEOUT.toMillis()), "an event");
      for (var event : events) {
        if (event instanceof BreakpointEvent hit) {
          return hit;
        }
        if (event instanceof ClassPrepareEvent loaded) {
          node.eventRequestManager()
              .createBreakpointRequest(loaded.referenceType().locationsOfLine(6).getFirst())
              .enable();
        }
      }
      events.resume();
    }
  }
}
