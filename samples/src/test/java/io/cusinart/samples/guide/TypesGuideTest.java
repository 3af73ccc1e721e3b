package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.ValueSerializer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the code of {@code docs/guide/types.md}. A test resource registers the serializer. */
@Tag("cluster")
@Timeout(60)
final class TypesGuideTest {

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

  @Test
  void aSerializerWorksInBothDirectionsWithoutShipping() {
    InetAddress address = InetAddress.getLoopbackAddress();
    DistributedComputation<InetAddress, InetAddress> echo = (input, _) -> input;

    try (var cluster = Cusinart.local(1)) {
      assertThat(cluster.engine().mapAll(echo, List.of(address))).containsExactly(address);
    }
  }
}
