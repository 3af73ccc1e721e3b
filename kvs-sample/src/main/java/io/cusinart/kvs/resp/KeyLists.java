package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.ScanCursor;
import io.cusinart.kvs.store.StoreClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/** Replies that list keys. Stateless. */
final class KeyLists {

  private static final int MAX_FOUND = 1_000_000;

  private KeyLists() {}

  /**
   * Returns a cursor and some keys.
   *
   * @param shown selects the keys that are shown
   */
  static CompletionStage<RespReply> next(KeyScan scan, ScanCursor cursor, Predicate<Bytes> shown) {
    return scan.next(cursor)
        .thenApply(page ->
            new RespReply.Items(
                List.of(
                    RespReply.bulk(page.next().toString()),
                    toReply(page.keys().stream().filter(shown).toList()))));
  }

  /** Returns the filter for a scan: in Redis, an empty pattern matches only the empty key. */
  static Predicate<Bytes> filterFor(Bytes pattern) {
    return key -> pattern.length() > 0 || key.length() == 0;
  }

  private static RespReply toReply(List<Bytes> keys) {
    return new RespReply.Items(keys.stream().<RespReply>map(RespReply.Bulk::new).toList());
  }

  /** Returns all keys that match a pattern, at most a million. */
  static CompletionStage<RespReply> all(StoreClient store, Bytes pattern) {
    return collect(
        new KeyScan(store, pattern, KeyScan.MAX_EXAMINED),
        ScanCursor.START,
        filterFor(pattern),
        new ArrayList<>());
  }

  private static CompletionStage<RespReply> collect(
      KeyScan scan, ScanCursor cursor, Predicate<Bytes> shown, List<Bytes> found) {
    return scan.next(cursor)
        .thenCompose(page -> {
          page.keys().stream().filter(shown).forEach(found::add);
          if (found.size() > MAX_FOUND) {
            throw new CommandException(
                "ERR more than %d keys match; use SCAN".formatted(MAX_FOUND));
          }
          return page.next().isStart()
              ? CompletableFuture.completedStage(toReply(found))
              : collect(scan, page.next(), shown, found);
        });
  }

  /** Returns a key, chosen by a random position; none if there are no keys. */
  static CompletionStage<RespReply> random(StoreClient store) {
    var random = ThreadLocalRandom.current();
    var from =
        new ScanCursor(
            random.nextInt(store.count()), random.nextLong(1L << Operation.Scan.POSITION_BITS));
    var scan = new KeyScan(store, Bytes.EMPTY, 1);
    return scan.next(from)
        .thenCompose(page ->
            page.keys().isEmpty()
                ? scan.next(ScanCursor.START)
                : CompletableFuture.completedStage(page))
        .thenApply(page ->
            page.keys().isEmpty() ? RespReply.NIL : new RespReply.Bulk(page.keys().getFirst()));
  }
}
