package io.cusinart.cli.up;

import io.cusinart.cli.options.StopDeadline;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.TlsSettings;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import io.cusinart.healing.plan.ScalingPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The provisioner inside {@code up}. Each call runs on the supervisor's loop, which makes comparing
 * the version and changing the nodes atomic. Thread-safe.
 */
public final class SupervisorProvisioner implements NodeProvisioner {

  private final LocalClusterSupervisor supervisor;
  private final TlsSettings tls;
  private final Duration grace;
  private final int otherWorkers;
  private final IntConsumer onRequest;
  private int requested;
  private long requests;

  /** Creates the provisioner of a supervisor that has just started nodes with these settings. */
  public SupervisorProvisioner(LocalClusterSupervisor supervisor, KernelSettings settings) {
    this(supervisor, settings, _ -> {});
  }

  /**
   * Creates a provisioner that announces the numbers of nodes that an operator requests.
   *
   * @param onRequest is called on the supervisor's loop
   */
  SupervisorProvisioner(
      LocalClusterSupervisor supervisor, KernelSettings settings, IntConsumer onRequest) {
    this.onRequest = onRequest;
    this.supervisor = supervisor;
    this.tls = settings.tls();
    this.grace = StopDeadline.of(settings.execution().drainTimeout());
    this.otherWorkers = Math.max(0, settings.cluster().size() - supervisor.nodes().size());
  }

  @Override
  public ProvisionedNodes observeNodes() {
    return supervisor.loop().call(this::currentNodes);
  }

  private ProvisionedNodes currentNodes() {
    List<ProvisionedNode> nodes = supervisor.provisionedNodes();
    if (requested == nodes.size()
        && nodes.stream().noneMatch(each -> each.phase() == ProvisionedNode.Phase.STOPPING)) {
      requested = 0;
    }
    String version = ProcessHandle.current().pid() + "." + (supervisor.version() + requests);
    return new ProvisionedNodes(version, nodes, otherWorkers, requested, false);
  }

  /** Records an operator's number of nodes, which the reconciler then reaches step by step. */
  void requestNodes(int count) {
    var _ =
        supervisor
            .loop()
            .call(() -> {
              requireCertificates(count - supervisor.nodes().size());
              requested = count;
              onRequest.accept(count);
              return ++requests;
            });
  }

  @Override
  public boolean applyStep(String version, RecoveryStep step) {
    return supervisor
        .loop()
        .call(() -> currentNodes().version().equals(version) && applyCurrentStep(step));
  }

  private boolean applyCurrentStep(RecoveryStep step) {
    int count = supervisor.nodes().size();
    switch (step) {
      case RestartNode(String node, long pid) -> {
        return supervisor.restartNode(node, pid, "is restarted by the reconciler", grace);
      }
      case AddNode _ when count < ScalingPolicy.MAX_NODES -> addNode();
      case RemoveNode(String node) when count > 1 -> supervisor.removeNode(node, grace);
      default ->
          throw new IllegalArgumentException(
              "`up` cannot carry out %s with %d nodes".formatted(step.describe(), count));
    }
    return true;
  }

  /** Drops an operator's request if it fails, so that the cluster's size goes back. */
  private void addNode() {
    try {
      requireCertificates(1);
      supervisor.addNode();
    } catch (RuntimeException failed) {
      requested = 0;
      throw failed;
    }
  }

  private void requireCertificates(int added) {
    for (String name : supervisor.unusedNames().limit(Math.max(0, added)).toList()) {
      if (tls.enabled() && !Files.isDirectory(Path.of(tls.directory(), name))) {
        throw new IllegalArgumentException(
            "%s has no certificate; run `cusinart ca issue %s --dir %s`"
                .formatted(name, name, ShellWords.quote(tls.directory())));
      }
    }
  }
}
