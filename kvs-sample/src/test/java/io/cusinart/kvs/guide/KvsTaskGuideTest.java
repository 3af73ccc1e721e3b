package io.cusinart.kvs.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.core.Cusinart;
import io.cusinart.kvs.KvsClient;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the guide's task that uses the store, on real nodes. */
@Tag("cluster")
@Timeout(120)
final class KvsTaskGuideTest {

  @Test
  void taskUsesTheStoreWithoutSetupOnTheOwnerOfItsKey() {
    try (var cluster = Cusinart.local(2)) {
      ExecutionEngine engine = cluster.engine();
      // tag::task
      DistributedComputation<String, Integer> length =
          (key, task) -> task.service(KvsClient.class).asMap().getOrDefault(key, "").length();
      Options onOwner = Options.DEFAULT.withTarget(Target.ownerOf("kvs", "greeting"));
      // end::task
      KvsClient store = cluster.service(KvsClient.class);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptionsInstanceOf(RuntimeFailure.class)
          .untilAsserted(() -> store.asMap().put("greeting", "hello"));

      assertThat(engine.submit(length, "greeting", onOwner).join()).isEqualTo(5);
      assertThat(cluster.nodes().stream().map(each -> each.serviceAddresses().get("kvs")))
          .doesNotContainNull()
          .doesNotHaveDuplicates();
      assertThatThrownBy(() -> engine.submit(length, "", onOwner.withTarget(Target.ownerOf("a"))))
          .hasMessageContaining("needs KeyOwners");
    }
  }
}
