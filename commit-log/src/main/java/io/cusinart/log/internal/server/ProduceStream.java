package io.cusinart.log.internal.server;

import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.v1.LogProto.ProduceResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream of appends. One command is in flight, and the requests that arrive meanwhile form the
 * next. They are chained, so that nothing is appended after a request that has failed. Used on the
 * event loop of its port only.
 */
final class ProduceStream {

  private static final int MAX_GATHERED_BYTES = 2 << 20;

  /** Size that a request counts besides its bytes, so that small ones are limited too. */
  private static final int REQUEST_BYTES = 200;

  /** Size that all streams of a server may gather, in equal shares. */
  private static final int TOTAL_BYTES = 8 << 20;

  private record Request(Operation append, int bytes) {}

  private final GrpcCall call;
  private final LogClient client;
  private final AccessList.Caller caller;
  private final IntSupplier streams;
  private final Queue<Request> gathered = new ArrayDeque<>();
  private int gatheredBytes;

  /** The length of the messages in the command that is in flight. */
  private int sendingBytes;

  private boolean sending;
  private boolean inputEnded;

  /** The failure that ends the stream after the requests before it. */
  private @Nullable LogFailure refusal;

  ProduceStream(GrpcCall call, LogClient client, AccessList.Caller caller, IntSupplier streams) {
    this.call = call;
    this.client = client;
    this.caller = caller;
    this.streams = streams;
  }

  void start() {
    call.open();
    call.setQuiet(true);
    call.onMessages(this::add, this::refuse);
    call.request()
        .endHandler(_ -> {
          inputEnded = true;
          proceed();
        });
    call.onShutdown(() -> {
      gathered.clear();
      refuse(GrpcCalls.stopping());
    });
  }

  private void add(byte[] message) {
    if (refusal == null) {
      Operation append = AppendRequest.decode(message);
      caller.require(AccessList.Action.PRODUCE, append.getLog());
      gathered.add(new Request(append, message.length + REQUEST_BYTES));
      gatheredBytes += message.length + REQUEST_BYTES;
      proceed();
    }
  }

  private void refuse(LogFailure failure) {
    if (refusal == null) {
      refusal = failure;
    }
    proceed();
  }

  private void proceed() {
    if (!sending && !gathered.isEmpty()) {
      sending = true;
      call.after(client.execute(takeChain()), this::onResults);
    } else if (!sending && refusal != null) {
      call.fail(refusal);
    } else if (!sending && inputEnded) {
      call.end();
    }
    int limit = Math.min(MAX_GATHERED_BYTES, TOTAL_BYTES / Math.max(1, streams.getAsInt()));
    call.setQuiet(!sending);
    call.setPaused(gatheredBytes >= limit && !call.isEnded());
  }

  /** Takes the first requests that are for the same log. */
  private List<Operation> takeChain() {
    var chain = new ArrayList<Operation>();
    String log = gathered.element().append.getLog();
    for (int bytes = 0;
        bytes < MAX_GATHERED_BYTES
            && !gathered.isEmpty()
            && gathered.element().append.getLog().equals(log); ) {
      Request next = gathered.remove();
      chain.add(next.append.toBuilder().setChained(!chain.isEmpty()).build());
      bytes += next.bytes;
      gatheredBytes -= next.bytes;
      sendingBytes += next.bytes - REQUEST_BYTES;
    }
    return chain;
  }

  private void onResults(List<Result> results) {
    for (Result each : results) {
      call.send(ProduceResponse.newBuilder().setOffset(LogFailure.check(each).getOffset()).build());
    }
    call.release(sendingBytes);
    sendingBytes = 0;
    call.whenSent(() -> {
      sending = false;
      proceed();
    });
  }
}
