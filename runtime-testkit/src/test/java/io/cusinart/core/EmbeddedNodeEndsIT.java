package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.testkit.nodes.ShopMain;
import io.cusinart.testkit.nodes.ShopMain.Style;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Stopping a program that embeds nodes, as Kubernetes, systemd and users do. All tests fail,
 * because the nodes are suspected and removed, if a JVM does not close its nodes when it ends.
 */
@Tag("slow")
@Timeout(240)
final class EmbeddedNodeEndsIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  /** Long enough for three nodes that start one after the other on a busy machine. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(100);

  private static final int SIGTERM = 143;

  private final Set<NodeState> seen = ConcurrentHashMap.newKeySet();
  private Cusinart bank;

  /** Prints a line and returns a second later. */
  record Sale() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext context) {
      System.out.println("a sale");
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      return "sold at " + context.node();
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @BeforeEach
  void startOther() {
    TolerantTimeouts.apply();
    bank = Cusinart.start(NodeSettings.defaults().withName("bank"));
    bank.nodes()
        .onChange(nodes ->
            nodes.stream()
                .filter(each -> each.id().value().startsWith("shop"))
                .forEach(each -> seen.add(each.state())));
  }

  @AfterEach
  void closeOther() {
    bank.close();
    TolerantTimeouts.reset();
  }

  private JavaProcess open(JavaCommand command) {
    JavaProcess shop = JavaProcess.start(command.plusJvmArgs(TolerantTimeouts.jvmArgs()));
    shop.awaitLine(ShopMain.OPEN::equals, "the program to be up", START_TIMEOUT);
    return shop;
  }

  private JavaCommand shop(Style style, String... names) {
    return ShopMain.command(style, bank.self().address(), List.of(names));
  }

  private void assertLeft() {
    await("the nodes to be gone").atMost(TIMEOUT).until(() -> bank.nodes().nodes().size() == 1);
    assertThat(seen)
        .contains(NodeState.DRAINING)
        .isSubsetOf(EnumSet.of(NodeState.JOINING, NodeState.UP, NodeState.DRAINING));
  }

  @Test
  void terminatedProgramCompletesItsTasksAndLeavesTheCluster() throws Exception {
    JavaProcess shop = open(shop(Style.WAITS, "shop"));
    await("the shop to take work")
        .atMost(TIMEOUT)
        .until(() -> bank.nodes().available().size() == 2);
    Options there =
        Options.DEFAULT.withTarget(Target.node("shop")).withDelivery(Delivery.atMostOnce());
    TaskHandle<String> sale = bank.engine().submit(new Sale(), 1, there);
    shop.awaitLine("a sale"::equals, "the task to run", TIMEOUT);

    shop.terminate();

    assertThat(sale.outcome().toCompletableFuture().get(30, TimeUnit.SECONDS).orThrow())
        .isEqualTo("sold at shop");
    assertThat(shop.awaitExit(TIMEOUT)).isEqualTo(SIGTERM);
    assertLeft();
  }

  @Test
  @Tag("long")
  void allNodesOfATerminatedProgramLeaveTheCluster() {
    JavaProcess shop = open(shop(Style.WAITS, "shop-1", "shop-2", "shop-3"));

    shop.terminate();

    assertThat(shop.awaitExit(TIMEOUT)).isEqualTo(SIGTERM);
    assertLeft();
  }

  /** Fails, because the process never ends, if the wait for listeners has no time limit. */
  @Test
  void programThatCallsExitLeavesTheClusterAndKeepsItsStatus() {
    JavaProcess shop = open(shop(Style.EXITS, "shop"));

    assertThat(shop.awaitExit(TIMEOUT)).isEqualTo(3);
    assertLeft();
  }

  @Test
  void programCanCloseItsNodeInItsOwnShutdownHook() {
    JavaProcess shop = open(shop(Style.CLOSES, "shop"));

    shop.terminate();

    assertThat(shop.awaitExit(TIMEOUT)).isEqualTo(SIGTERM);
    assertLeft();
  }

  @Test
  @Tag("long")
  void nodesDoNotLeaveOnExitIfThatIsSwitchedOff() {
    JavaProcess shop =
        open(shop(Style.WAITS, "shop").plusJvmArgs("-Dcusinart.cluster.leave-on-exit=off"));

    shop.terminate();

    assertThat(shop.awaitExit(TIMEOUT)).isEqualTo(SIGTERM);
    await("the node to be missed").atMost(TIMEOUT).until(() -> seen.contains(NodeState.SUSPECTED));
    assertThat(seen).doesNotContain(NodeState.DRAINING);
  }
}
