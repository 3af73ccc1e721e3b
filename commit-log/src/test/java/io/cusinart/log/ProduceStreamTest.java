package io.cusinart.log;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.v1.LogProto;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A stream of appends from a client that decides which messages share an HTTP/2 frame. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
final class ProduceStreamTest {

  private record Reply(Buffer messages, String status) {}

  @Test
  void anOversizedMessageDuringAnAppendEndsTheStreamAfterItsReply(@TempDir Path directory) {
    // The first frame includes the length of the second message, so the append is still in flight.
    Buffer requests =
        request(1).appendBuffer(request(AppendRequest.MAX_REQUEST_BYTES)).appendBuffer(request(1));
    Vertx vertx = Vertx.vertx();
    try (var logs =
        new ServedLogs(NodeSettings.defaults().withName("a").withData(directory + "/a"))) {
      int port = requireNonNull(logs.node.serviceAddresses().get("log")).getPort();
      HttpClient client =
          vertx.createHttpClient(
              new HttpClientOptions()
                  .setProtocolVersion(HttpVersion.HTTP_2)
                  .setHttp2ClearTextUpgrade(false)
                  .setDefaultHost("127.0.0.1")
                  .setDefaultPort(port));

      assertThat(produce(vertx, client, requests))
          .isEqualTo(reply(0, GrpcStatus.RESOURCE_EXHAUSTED));
      assertThat(produce(vertx, client, request(1))).isEqualTo(reply(1, GrpcStatus.OK));
      client.close().await();
    } finally {
      vertx.close().await();
    }
  }

  /** Calls from the event loop, where no part of the reply can arrive before its handler is set. */
  private static Reply produce(Vertx vertx, HttpClient client, Buffer requests) {
    return Future.<Reply>future(
            reply -> vertx.runOnContext(_ -> send(client, requests).onComplete(reply)))
        .await();
  }

  private static Future<Reply> send(HttpClient client, Buffer requests) {
    return client
        .request(HttpMethod.POST, "/log.v1.Log/ProduceStream")
        .compose(call -> call.putHeader("content-type", "application/grpc").send(requests))
        .compose(response ->
            response
                .body()
                .map(body -> new Reply(body, String.valueOf(response.getTrailer("grpc-status")))));
  }

  private static Buffer request(int valueBytes) {
    var record = LogProto.Record.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]));
    return withPrefix(LogProto.ProduceRequest.newBuilder().setRecord(record).build());
  }

  private static Reply reply(long offset, GrpcStatus status) {
    return new Reply(
        withPrefix(LogProto.ProduceResponse.newBuilder().setOffset(offset).build()),
        status.toString());
  }

  private static Buffer withPrefix(MessageLite message) {
    byte[] bytes = message.toByteArray();
    return Buffer.buffer().appendByte((byte) 0).appendInt(bytes.length).appendBytes(bytes);
  }
}
