package io.cusinart.benchmarks.scale;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.MemberView;
import io.cusinart.benchmarks.harness.ScalePeer;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.StatePlugin;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A worker of this project with default settings. */
public final class CusinartScale implements ScalePeer {

  @Override
  public String description() {
    return "workers of this commit with default settings and replicated state, as `cusinart node`"
        + " starts them";
  }

  @Override
  public void join(MemberAddress address, Consumer<MemberView> listener) {
    Cusinart node =
        Cusinart.start(
            NodeSettings.defaults()
                .withName(address.name())
                .withPort(address.port())
                .withSeeds(List.of(address.addresses().getFirst())),
            Extensions.NONE.withPlugins(
                PluginOptions.DEFAULT.withMode(PluginOptions.Mode.PROCESS)));
    StatePlugin.serveOnWorker(node.services());
    var _ = node.nodes().onChange(nodes -> listener.accept(viewOf(nodes)));
    var _ = node.onIncarnation(new RemovalListener(listener));
  }

  private static MemberView viewOf(List<NodeInfo> nodes) {
    return new MemberView(
        portsOf(nodes, state -> state != NodeState.DOWN),
        portsOf(nodes, state -> state == NodeState.UP));
  }

  private static Set<Integer> portsOf(List<NodeInfo> nodes, Predicate<NodeState> wanted) {
    return nodes.stream()
        .filter(node -> wanted.test(node.state()))
        .map(node -> Integer.valueOf(node.address().substring(node.address().lastIndexOf(':') + 1)))
        .collect(Collectors.toSet());
  }

  /** Reports the removal of this node, which then rejoins by itself. */
  private record RemovalListener(Consumer<MemberView> listener) implements IncarnationListener {

    @Override
    public void began(NodeInfo self) {}

    @Override
    public void ended(NodeInfo self) {
      listener.accept(MemberView.EMPTY);
    }
  }
}
