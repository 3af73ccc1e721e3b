package io.cusinart.cli.node;

import com.typesafe.config.Config;
import io.cusinart.core.Cusinart;
import io.cusinart.core.execution.PoolUsage;
import io.cusinart.core.membership.DebuggedMembers;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.node.restarts.SupervisedProcess;
import io.cusinart.healing.plan.HealingSettings.Mode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** The restart of a worker's process by its supervisor. Thread-safe. */
final class ProcessRestart implements SupervisedProcess {

  private static final String MODE = "cusinart.healing.mode";

  private final Optional<ProcessHandle> parent = ProcessHandle.current().parent();
  private final Cusinart node;
  private final Optional<String> configuredMode;
  private final Consumer<String> exit;

  ProcessRestart(Cusinart node, Consumer<String> exit) {
    this.node = node;
    this.configuredMode = findExplicitMode(node.services().config());
    this.exit = exit;
  }

  /** Marks this process as supervised if its environment shows that. Precedes the node's start. */
  static void detectSupervisor() {
    if (hasPlatformSupervisor()) {
      System.setProperty(PROPERTY, "");
    }
  }

  /** Tests if a host's supervisor, the systemd unit or a kubelet has started this process. */
  private static boolean hasPlatformSupervisor() {
    return System.getenv(ExitGuard.RUN_FILE) != null
        || (System.getenv("KUBERNETES_SERVICE_HOST") != null && isContainerCommand());
  }

  /** A process that somebody has started in a running container is not started again. */
  private static boolean isContainerCommand() {
    ProcessHandle self = ProcessHandle.current();
    return self.pid() == 1
        || self.parent()
            .flatMap(each -> each.info().command())
            .filter(command -> command.matches(".*/tini(-static)?"))
            .isPresent();
  }

  /** Returns the mode of self-healing if a user has set it, even to its default. */
  static Optional<String> findExplicitMode(Config config) {
    String origin = String.valueOf(config.getValue(MODE).origin().url());
    return Optional.of(config.getString(MODE)).filter(_ -> !origin.endsWith("/reference.conf"));
  }

  @Override
  public boolean hasSupervisor() {
    // On Linux, isAlive returns false when no file descriptor is free.
    return parent
        .map(each -> each.isAlive() || Files.exists(Path.of("/proc/" + each.pid())))
        .orElse(true);
  }

  @Override
  public Automation automation() {
    Optional<Mode> mode =
        node.configurators().findChanged("Healing", "Mode").or(() -> configuredMode).map(Mode::of);
    if (Boolean.getBoolean(DebuggedMembers.PROPERTY) || mode.orElse(Mode.ACT) != Mode.ACT) {
      return Automation.NEVER;
    }
    if (mode.isPresent() && node.services().membership().now().others().isEmpty()) {
      // The reconciler restarts the only worker, unless that announces a restart of its own.
      return Automation.NEVER;
    }
    boolean stuck =
        node.services().service(NodeControl.class).poolUsage().filter(PoolUsage::stuck).isPresent();
    return mode.isPresent() && stuck ? Automation.AT_ONCE : Automation.AFTER_A_MINUTE;
  }

  @Override
  public void exitForRestart(String reason) {
    exit.accept(reason);
  }
}
