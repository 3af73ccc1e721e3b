package io.cusinart.childjvms.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ChildSocketTest {
  private final ChildSocket near;
  private final ChildSocket far;

  ChildSocketTest() throws IOException {
    try (var server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      near = new ChildSocket(SocketChannel.open(server.getLocalAddress()));
      far = new ChildSocket(server.accept());
    }
  }

  @AfterEach
  void close() {
    near.close();
    far.close();
  }

  private FutureTask<Integer> startRead() {
    var read = new FutureTask<Integer>(far::read);
    Thread.ofPlatform().daemon().start(read);
    return read;
  }

  @Test
  void anInterruptedThreadWritesItsFrameItself() throws IOException {
    Thread.currentThread().interrupt();
    CompletableFuture<Void> written = near.write(ByteBuffer.wrap(new byte[] {7}));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(written).isDone();
    assertThat(far.read()).isEqualTo(7);
  }

  @Test
  void framesKeepTheirOrderWhileTheSocketIsFull() throws IOException {
    byte[] large = new byte[32 << 20];
    Arrays.fill(large, (byte) 1);
    var _ = near.write(ByteBuffer.wrap(large));
    CompletableFuture<Void> last = near.write(ByteBuffer.wrap(new byte[] {2}));
    assertThat(last).isNotDone();

    assertThat(Arrays.mismatch(far.readNBytes(large.length), large)).isEqualTo(-1);
    assertThat(far.read()).isEqualTo(2);
    last.join();
  }

  @Test
  void theSocketIsDrainedOnlyWhenTheReaderFindsItEmpty() throws IOException {
    near.write(ByteBuffer.wrap(new byte[] {1, 2})).join();
    assertThat(far.read()).isEqualTo(1);

    CompletableFuture<Void> drained = far.whenDrained();
    assertThat(far.read()).isEqualTo(2);
    assertThat(drained).isNotDone();

    var _ = startRead();
    drained.join();
    far.whenDrained().join();
  }

  @Test
  void closingEndsTheWaitOfTheReaderAndTheStreamOfTheOtherEnd() throws IOException {
    FutureTask<Integer> read = startRead();
    far.whenDrained().join();

    far.close();

    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(read::get)
        .withCauseInstanceOf(IOException.class);
    assertThat(near.read()).isEqualTo(-1);
  }
}
