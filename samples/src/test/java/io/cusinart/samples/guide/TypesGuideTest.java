package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.core.program.ValueSerializer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the code of {@code docs/guide/types.md}. A test resource registers the serializer. */
@Tag("cluster")
@Timeout(60)
final class TypesGuideTest {

  private static LocalCluster cluster;
  private static ExecutionEngine engine;

  @BeforeAll
  static void startCluster() {
    cluster = Cusinart.local(2);
    engine = cluster.engine();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  // tag::serializer
  static class AddressSerializer implements ValueSerializer<InetAddress> {
    @Override
    public Class<InetAddress> type() {
      return InetAddress.class;
    }

    @Override
    public byte[] serialize(InetAddress address) {
      return address.getAddress();
    }

    @Override
    public InetAddress deserialize(Class<? extends InetAddress> type, byte[] bytes)
        throws UnknownHostException {
      return InetAddress.getByAddress(bytes);
    }
  }

  // end::serializer

  // tag::plain-class
  static class Customer {
    String name = "";
  }

  record Order(Customer customer, int amount) {}

  // end::plain-class

  @Test
  void aSerializerWorksInBothDirectionsWithoutShipping() {
    InetAddress address = InetAddress.getLoopbackAddress();
    DistributedComputation<InetAddress, InetAddress> echo = (input, _) -> input;

    assertThat(engine.mapAll(echo, List.of(address))).containsExactly(address);
  }

  @Test
  void aPlainClassMayNotTravelAndTheErrorNamesPathAndCure() {
    assertThatThrownBy(
            () ->
                // tag::refused
                engine.submit(
                    (Order order, TaskContext task) -> order.amount(),
                    new Order(new Customer(), 7),
                    Options.DEFAULT)
            // end::refused
            )
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage(
            "Order.customer: class io.cusinart.samples.guide.TypesGuideTest$Customer may not travel: it is not serializable;"
                + " make it a record, or give it a no-argument constructor and add"
                + " \"io.cusinart.samples.guide.TypesGuideTest$Customer\" to"
                + " cusinart.serialization.allow");
  }

  @Test
  void largeInputsTravel() {
    byte[] picture = new byte[5_000_000];
    picture[7] = 1;
    TaskHandle<Integer> dots =
        engine.submit(
            (byte[] pixels, TaskContext task) -> {
              int count = 0;
              for (byte pixel : pixels) {
                count += pixel == 0 ? 0 : 1;
              }
              return count;
            },
            picture,
            options -> options.withTarget(Target.node("local-2")));

    assertThat(dots.join()).isOne();
  }

  @Test
  void otherErrorsAtSubmitNameTheLimitAndTheCureToo() {
    assertThatThrownBy(() -> submit(new byte[70_000_000]))
        .hasMessage(
            "byte[]: is 70000005 bytes encoded, more than cusinart.serialization.max-bytes"
                + " 67108864; send less, or raise it to at most 1 GiB");
    assertThatThrownBy(() -> submit(Thread.ofPlatform().unstarted(() -> {})))
        .hasMessageContaining("belongs to the platform and cannot be allowed");
  }

  private static TaskHandle<Integer> submit(Object input) {
    return engine.submit((Object any, TaskContext task) -> 1, input, Options.DEFAULT);
  }
}
