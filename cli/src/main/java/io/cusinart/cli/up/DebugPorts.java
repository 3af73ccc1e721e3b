package io.cusinart.cli.up;

import io.cusinart.core.membership.DebuggedMembers;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Adds a JDWP agent on a loopback port to the command of each node. A node keeps its port when it
 * is restarted. Used on the supervisor's loop only.
 */
final class DebugPorts implements NodeCommandFactory {
  private final NodeCommandFactory plain;
  private final Consumer<String> out;
  private final Map<String, Integer> ports = new HashMap<>();

  DebugPorts(NodeCommandFactory plain, Consumer<String> out) {
    this.plain = plain;
    this.out = out;
  }

  @Override
  public JavaCommand command(NodeSpec spec) {
    Integer port = ports.get(spec.name());
    if (port == null || !PortsFile.isFree(port)) {
      port = FreePorts.pick(1).getFirst();
      ports.put(spec.name(), port);
      out.accept("%s accepts a debugger at 127.0.0.1:%s".formatted(spec.name(), port));
    }
    return plain
        .command(spec)
        .plusJvmArgs(
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:"
                + port,
            "-D" + DebuggedMembers.PROPERTY + "=true");
  }
}
