package io.cusinart.benchmarks.files;

import io.cusinart.benchmarks.files.SigningClient.Body;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/** Closed-loop load of 16 connections on one S3 port. Any failed request fails the measurement. */
record S3Load(SigningClient client, Duration length) {

  static final String BUCKET = "/bench";

  static final List<String> ROWS =
      List.of("PUT 32 MiB, MiB/s", "GET 32 MiB, MiB/s", "PUT 10 KiB, per s", "GET 10 KiB, per s");

  private static final int CONNECTIONS = 16;
  private static final int LARGE_MIB = 32;
  private static final Body LARGE = Body.random(1 << 20, LARGE_MIB);
  private static final Body SMALL = Body.random(10 << 10, 1);
  private static final Body MEDIUM = Body.random(1 << 20, 1);
  private static final int SMALL_KEYS = 16;
  private static final int WARM_READS = 4;
  private static final Duration WARM_UP = Duration.ofSeconds(15);

  private interface Request {
    void send(int connection, int number) throws IOException;
  }

  /** Creates the bucket, and repeats that and a first write until the store has started. */
  void awaitReady() throws IOException {
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    for (boolean created = false; ; LockSupport.parkNanos(Duration.ofMillis(200).toNanos())) {
      try {
        if (!created) {
          client.put(BUCKET, new Body(new byte[0], 0));
          created = true;
        }
        client.put(BUCKET + "/first", SMALL);
        return;
      } catch (IOException starting) {
        if (System.nanoTime() - deadline > 0) {
          throw starting;
        }
      }
    }
  }

  /** Runs all kinds of requests, so that the JVMs have compiled their code. */
  void warmUp() throws IOException, InterruptedException {
    Request mixed =
        (connection, number) -> {
          Body body = number % SMALL_KEYS == 0 ? MEDIUM : SMALL;
          client.put(BUCKET + "/warm-" + connection, body);
          for (int i = 0; i < WARM_READS; i++) {
            client.get(BUCKET + "/warm-" + connection, body);
          }
        };
    double _ = new S3Load(client, WARM_UP).rate(1, mixed);
  }

  /** Returns one figure for each of {@link #ROWS}. */
  List<Double> measure() throws IOException, InterruptedException {
    return List.of(
        LARGE_MIB * rate(1, (connection, _) -> client.put(BUCKET + "/large-" + connection, LARGE)),
        LARGE_MIB * rate(1, (connection, _) -> client.get(BUCKET + "/large-" + connection, LARGE)),
        rate(SMALL_KEYS, (connection, number) -> client.put(smallKey(connection, number), SMALL)),
        rate(
            1,
            (connection, number) -> client.get(smallKey(connection, number % SMALL_KEYS), SMALL)));
  }

  private static String smallKey(int connection, int number) {
    return BUCKET + "/small-" + connection + "-" + number;
  }

  /** Returns requests a second; each connection sends at least {@code minimum}. */
  private double rate(int minimum, Request request) throws IOException, InterruptedException {
    long started = System.nanoTime();
    List<Callable<Integer>> loops = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      int connection = i;
      loops.add(() -> {
        int sent = 0;
        while (sent < minimum || System.nanoTime() - started < length.toNanos()) {
          request.send(connection, sent++);
        }
        return sent;
      });
    }
    double total = 0;
    try (var threads = Executors.newFixedThreadPool(CONNECTIONS)) {
      for (var each : threads.invokeAll(loops)) {
        total += each.get();
      }
    } catch (ExecutionException failed) {
      throw new IOException("a request has failed: " + failed.getCause(), failed);
    }
    return total * 1e9 / (double) (System.nanoTime() - started);
  }
}
