package io.cusinart.testkit.nodes;

import io.cusinart.process.JavaCommand;
import io.cusinart.process.ParentWatch;
import java.util.stream.IntStream;

/** A process that occupies every core until it is killed. */
public final class CpuHog {

  private CpuHog() {}

  /** Starts the threads, which keep the JVM alive. */
  public static void main(String[] args) {
    ParentWatch.exitWithParent();
    IntStream.range(0, Runtime.getRuntime().availableProcessors())
        .forEach(core -> Thread.ofPlatform().name("busy " + core).start(CpuHog::spin));
  }

  private static void spin() {
    while (true) {
      Thread.onSpinWait();
    }
  }

  /** Returns the command that runs this process. */
  public static JavaCommand command() {
    return JavaCommand.of(CpuHog.class).quickJvm().plusJvmArgs("-Xmx32m").withName("busy");
  }
}
