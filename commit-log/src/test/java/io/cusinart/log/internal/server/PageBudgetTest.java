package io.cusinart.log.internal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.http.internal.BufferLease;
import io.cusinart.http.internal.ClientPort;
import io.cusinart.http.internal.ExchangeState;
import io.cusinart.log.internal.segment.RecordPage;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class PageBudgetTest {

  @Test
  void pageIsDroppedIfItsClientHasDisconnectedSinceItsMemoryWasReserved() {
    ClientPort port = ClientPort.standalone();
    var channel = new EmbeddedChannel();
    BufferLease lease = port.admit(channel, 1, ExchangeState.BUSY).orElseThrow().lease();
    PageBudget pages = new PageBudget(port).of(lease);
    var page = new RecordPage(ByteBuffer.allocate(1_000).putInt(1).array());
    assertThat(pages.count(page)).isSameAs(page);

    channel.finishAndReleaseAll();

    assertThatThrownBy(() -> pages.count(page)).hasMessageContaining("disconnected");
  }
}
