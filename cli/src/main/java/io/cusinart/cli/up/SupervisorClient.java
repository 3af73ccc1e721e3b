package io.cusinart.cli.up;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import io.cusinart.healing.plan.RecoveryStep.RestartNode;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A client of {@link SupervisorConsole}, and the provisioner of the nodes that {@code up} starts.
 * Thread-safe.
 */
public final class SupervisorClient implements NodeProvisioner, AutoCloseable {

  private static final ObjectMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private final ConsoleClient console;

  /** Creates a client of the {@code up} in this directory. Sends nothing yet. */
  public SupervisorClient(Path directory) {
    this.console = new ConsoleClient(directory, SupervisorConsole.SOCKET);
  }

  @Override
  public ProvisionedNodes observeNodes() {
    try {
      return JSON.readValue(send("observe"), ProvisionedNodes.class);
    } catch (JsonProcessingException invalid) {
      throw new UncheckedIOException(
          "`up` is of another version than this node; restart it", invalid);
    }
  }

  @Override
  public boolean applyStep(String version, RecoveryStep step) {
    String reply =
        switch (step) {
          case AddNode _ -> send("add", version);
          case RemoveNode(String node) -> send("remove", version, node);
          case RestartNode(String node, long pid) ->
              send("restart", version, node, Long.toString(pid));
          default ->
              throw new IllegalArgumentException(
                  step.describe() + " is not a step for a provisioner");
        };
    return reply.equals("applied");
  }

  /**
   * Has {@code up} apply {@code kill}, {@code pause}, {@code partition} or {@code reconnect} to a
   * node.
   */
  public void injectFault(String fault, String node) {
    send("fault", fault, node);
  }

  /** Returns the settings with which a client in this process can be cut off from nodes too. */
  public NodeSettings behindRelays(NodeSettings client) {
    List<Integer> ports =
        send("relay", Long.toString(ProcessHandle.current().pid()))
            .lines()
            .map(Integer::valueOf)
            .toList();
    TransportSettings transport =
        client
            .kernel()
            .transport()
            .withAdvertisedPort(ports.get(1))
            .withActorPort(ports.get(2))
            .withAdvertisedActorPort(ports.get(3));
    return client.withPort(ports.get(0)).withKernel(client.kernel().withTransport(transport));
  }

  private String send(String... words) {
    ConfigurationView reply = console.ask(List.of(words));
    String text = String.join("\n", reply.lines());
    if (reply.kind() != ConfigurationView.Kind.DONE) {
      throw new RuntimeFailure.Invalid(text);
    }
    return text;
  }

  @Override
  public void close() {
    console.close();
  }
}
