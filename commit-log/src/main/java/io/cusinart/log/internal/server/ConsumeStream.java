package io.cusinart.log.internal.server;

import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.log.v1.LogProto.ConsumeRequest;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/**
 * A stream of records that follows its log. The next page is read only when the client has taken
 * the previous one. Used on the event loop of its port only.
 */
final class ConsumeStream {

  /** Time after which an idle stream checks whether its client is still there and permitted. */
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final int SINGLE_RECORDS_PER_PAGE = 2_000;

  private final GrpcCall call;
  private final ConsumeRequest request;
  private final LogClient client;
  private final AccessList.Caller caller;
  private final PageBudget budget;
  private volatile LogCursor cursor;

  /** The offset of the next record to send. The cursor is ahead after a page was dropped. */
  private volatile long offset;

  ConsumeStream(GrpcCall call, ConsumeRequest request, LogClient client, AccessList.Caller caller) {
    this.call = call;
    this.request = request;
    this.cursor = cursorOf(request, client);
    this.caller = caller;
    this.budget = call.pages();
    this.client = client;
    this.offset = request.getOffset();
  }

  /** Returns a cursor at the offset of a request, which checks its {@code log_id}. */
  static LogCursor cursorOf(ConsumeRequest request, LogClient client) {
    return client.cursor(
        request.getLog(),
        request.hasLogId() ? OptionalLong.of(request.getLogId()) : OptionalLong.empty(),
        OptionalLong.of(request.getOffset()));
  }

  /** Sends a page that a cursor has read, in the form that the request asks for. */
  static void send(GrpcCall call, ConsumeRequest request, RecordPage page, LogCursor cursor) {
    long id = cursor.number().orElseThrow();
    if (request.getMax() == 0) {
      ConsumeResponse.Builder response = ConsumeResponse.newBuilder().setLogId(id);
      page.records().forEach(each -> call.send(response.setRecord(each).build()));
    } else if (page.count() > 0) {
      call.send(page.response(id));
    }
  }

  /** Returns the most records that a response may have. */
  static int maxOf(ConsumeRequest request) {
    return (int) Math.min(Integer.toUnsignedLong(request.getMax()), LogCursor.MAX_PAGE_RECORDS);
  }

  void start() {
    requirePermission();
    call.whenEnded(budget.add()::close);
    call.onShutdown(() -> call.fail(GrpcCalls.stopping()));
    call.open();
    readNext();
  }

  private void requirePermission() {
    caller.require(AccessList.Action.CONSUME, LogClient.on(request.getLog()).getLog());
  }

  private void readNext() {
    call.after(budget.withRetry(this::readPage), this::send);
  }

  private CompletionStage<RecordPage> readPage() {
    if (cursor.offset() != offset) {
      cursor = client.cursor(request.getLog(), cursor.number(), OptionalLong.of(offset));
    }
    int max = request.getMax() == 0 ? SINGLE_RECORDS_PER_PAGE : maxOf(request);
    return cursor.next(max, budget.pageBytes(), WAIT).thenApply(budget::count);
  }

  private void send(RecordPage page) {
    requirePermission();
    send(call, request, page, cursor);
    offset = cursor.offset();
    budget.release();
    call.whenSent(this::readNext);
  }
}
