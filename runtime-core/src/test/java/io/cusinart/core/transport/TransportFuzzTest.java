package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cusinart.core.Fuzz;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.transport.Peers.RecordingListener;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** Feeds random bytes to the readers of a connection: frames, streams, messages and fields. */
@Tag("slow")
@ExtendWith(NoLeaks.class)
final class TransportFuzzTest {

  // Turns red when FrameDecoder allocates whatever length a compressed body declares. Uncompressed
  // bodies are allocated as they arrive; see HostilePeerTest.
  private static Fuzz frames() {
    return Fuzz.of(
        "frames",
        ProtocolFailure.class,
        input -> {
          if (ProtocolFuzzTest.decode(input, List.of(input.length / 2, input.length)) == null) {
            throw new ProtocolFailure("refused");
          }
        });
  }

  private static void feed(EmbeddedChannel channel, byte[] input) {
    channel.writeInbound(channel.alloc().directBuffer().writeBytes(input));
    channel.runPendingTasks();
    for (ByteBuf out; (out = channel.readOutbound()) != null; ) {
      out.release();
    }
    var _ = channel.close();
    channel.finishAndReleaseAll();
  }

  private static final Logger LOG = (Logger) LoggerFactory.getLogger(Connection.class);

  /** The errors that connections log, which would be faults of the node and not of its peer. */
  private static final ListAppender<ILoggingEvent> ERRORS = new ListAppender<>();

  @BeforeAll
  static void listen() {
    // Every rejected input logs a warning.
    LOG.setLevel(Level.ERROR);
    ERRORS.start();
    LOG.addAppender(ERRORS);
  }

  @AfterAll
  static void stopListening() {
    LOG.detachAppender(ERRORS);
    LOG.setLevel(null);
  }

  private static void check(RecordingListener heard) {
    assertThat(heard.closed).isDone();
    assertThat(ERRORS.list).isEmpty();
  }

  /**
   * Feeds the input to an inbound connection. Turns red when MessageAssembler accepts more bytes
   * than announced.
   */
  private static Fuzz inboundConnections() {
    return Fuzz.of(
        "connections",
        ProtocolFailure.class,
        input -> {
          var owner = new AcceptingOwner();
          var channel =
              new EmbeddedChannel(
                  new FrameDecoder(true), new Connection(owner, Peers.pool(), null));
          feed(channel, input);
          owner.listeners.forEach(TransportFuzzTest::check);
        });
  }

  /** Feeds the input to an outbound connection that has requested a stream. */
  private static Fuzz outboundConnections() {
    return Fuzz.of(
        "answers",
        ProtocolFailure.class,
        input -> {
          var heard = new RecordingListener();
          var pool =
              new ConnectionPool("peer", Peers.ONE_CONNECTION, _ -> new CompletableFuture<>());
          var outboundConnections = new Connection(new AcceptingOwner(), Peers.pool(), pool);
          var channel = new EmbeddedChannel(new FrameDecoder(false), outboundConnections);
          var opened =
              outboundConnections.open(
                  new StreamRequest<>(0x31, new byte[3], stream -> Peers.channel(stream, heard)));
          feed(channel, input);
          assertThat(opened).isDone();
          assertThat(ERRORS.list).isEmpty();
          if (!opened.isCompletedExceptionally()) {
            check(heard);
          }
        });
  }

  /** Reads each field as a type chosen by its number, whatever its encoded type is. */
  private static void readAll(ProtobufReader in) {
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field % 10) {
        case 0 -> in.number();
        case 1 -> in.smallNumber();
        case 2 -> in.fixed();
        case 3 -> in.real();
        case 4 -> in.flag();
        case 5 -> in.bytes();
        case 6 -> in.text();
        case 7 -> in.numbers();
        case 8 -> in.nested().next();
        default -> in.skip();
      }
    }
  }

  // Turns red when ProtobufReader does not compare a length with the remaining bytes.
  private static Fuzz fields() {
    return Fuzz.of("fields", ProtocolFailure.class, input -> readAll(new ProtobufReader(input)));
  }

  private static Stream<Fuzz> all() {
    return Stream.of(frames(), inboundConnections(), outboundConnections(), fields());
  }

  @Test
  void randomTransportBytesAreReadOrRejected() throws Exception {
    for (Fuzz each : all().toList()) {
      each.quickly();
    }
  }

  @Test
  @Tag("long")
  void millionRandomTransportInputsAreReadOrRejected() throws Exception {
    for (Fuzz each : all().toList()) {
      each.longer();
    }
  }
}
