package io.cusinart.core.transport;

import static io.cusinart.core.transport.Peers.MAGIC;
import static org.awaitility.Awaitility.await;

import io.cusinart.core.transport.Peers.RecordingListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes in this JVM that accept streams and echo their requests. */
abstract class EchoStreamFixture {

  @RegisterExtension final TestResources resources = new TestResources();
  final List<RecordingListener> accepted = new CopyOnWriteArrayList<>();

  StreamManager server() {
    return withEchoHandler(resources.node(Peers.pool()));
  }

  StreamManager withEchoHandler(StreamManager server) {
    server.registerHandler(
        MAGIC,
        (stream, opening) -> {
          var heard = new RecordingListener();
          accepted.add(heard);
          heard.onRequest =
              (message, reply) -> {
                reply.accept(message);
                if (message[0] % 3 == 0) {
                  stream.close();
                }
              };
          return Peers.channel(stream, heard);
        });
    return server;
  }

  /** Repeats an opening that a short timeout for negotiations may end on a busy machine. */
  static <T> T eventually(Callable<T> opening) {
    return await()
        .atMost(Duration.ofSeconds(30))
        .pollDelay(Duration.ZERO)
        .ignoreExceptions()
        .until(opening, _ -> true);
  }
}
