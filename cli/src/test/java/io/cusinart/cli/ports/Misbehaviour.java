package io.cusinart.cli.ports;

import static io.cusinart.cli.ports.RawClient.DATA;
import static io.cusinart.cli.ports.RawClient.END_STREAM;
import static io.cusinart.cli.ports.RawClient.message;
import static io.cusinart.cli.ports.SmallNode.Port.CHAT;
import static io.cusinart.cli.ports.SmallNode.Port.DASHBOARD;
import static io.cusinart.cli.ports.SmallNode.Port.FILES;
import static io.cusinart.cli.ports.SmallNode.Port.KVS;
import static io.cusinart.cli.ports.SmallNode.Port.LOG;
import static io.cusinart.cli.ports.SmallNode.Port.PROBES;
import static io.cusinart.cli.ports.SmallNode.signed;

import io.cusinart.cli.ports.SmallNode.Port;
import java.io.IOException;
import java.util.List;

/**
 * A way to stall on a port.
 *
 * @param clients as many as would fill the node's heap or its threads if nothing limited them
 */
record Misbehaviour(String name, Port port, int clients, Action action) {

  /** A record of 1 MiB, so that a page cannot shrink. */
  static final String PAGE = "/records?from=0";

  static final String OBJECT = "/bucket/large";

  private static final int MIB = 1 << 20;

  /** The steps of a client before it stalls. */
  interface Action {
    void run(RawClient client) throws IOException;
  }

  static String get(String target) {
    return "GET " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
  }

  private static Action sendsPart(String method, String target, int bytes) {
    String head = method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n";
    return client -> client.send(head + "Content-Length: 8000000\r\n\r\n").send(new byte[bytes]);
  }

  private static void openStreams(RawClient client, int count, String target) throws IOException {
    for (int i = 0; i < count; i++) {
      client.open("GET", target, END_STREAM);
    }
  }

  private static Action calls(String method, int count) {
    return client -> {
      client.startHttp2();
      for (int i = 0; i < count; i++) {
        client.frame(DATA, END_STREAM, client.call(method), message(0));
      }
    };
  }

  static List<Misbehaviour> readers() {
    String object = signed("GET", OBJECT);
    String script = "/uplot.js";
    return List.of(
        new Misbehaviour("log, HTTP/1.1", LOG, 100, it -> it.send(get(PAGE).repeat(4))),
        new Misbehaviour("log, HTTP/2", LOG, 1, it -> openStreams(it.startHttp2(), 150, PAGE)),
        new Misbehaviour("log, h2c", LOG, 50, it -> openStreams(it.upgrade(PAGE), 2, PAGE)),
        new Misbehaviour("gRPC Consume", LOG, 2, calls("Consume", 100)),
        new Misbehaviour("gRPC ConsumeStream", LOG, 2, calls("ConsumeStream", 100)),
        new Misbehaviour("S3, HTTP/1.1", FILES, 120, it -> it.send(get(object))),
        new Misbehaviour("S3, HTTP/2", FILES, 2, it -> openStreams(it.startHttp2(), 200, object)),
        new Misbehaviour("S3, h2c", FILES, 100, it -> it.upgrade(object)),
        new Misbehaviour("Redis", KVS, 60, it -> it.send("GET large\r\n".repeat(8))),
        new Misbehaviour(
            "dashboard", DASHBOARD, 4, it -> openStreams(it.startHttp2(), 900, script)),
        new Misbehaviour("probes", PROBES, 100, it -> it.send(get("/metrics"))));
  }

  static List<Misbehaviour> senders() {
    String upload = signed("PUT", "/bucket/unfinished");
    return List.of(
        new Misbehaviour("log, HTTP/1.1", LOG, 50, sendsPart("POST", "/records", 3 * MIB)),
        new Misbehaviour(
            "log, HTTP/2",
            LOG,
            50,
            it -> {
              it.startHttp2().open("POST", "/records", 0);
              it.sendZeros(3 * MIB);
            }),
        new Misbehaviour(
            "gRPC Produce",
            LOG,
            50,
            it -> {
              it.startHttp2().frame(DATA, 0, it.call("Produce"), message(4 * MIB));
              it.sendZeros(3 * MIB);
            }),
        new Misbehaviour("S3, HTTP/1.1", FILES, 200, sendsPart("PUT", upload, 20_000)),
        new Misbehaviour(
            "S3, HTTP/2",
            FILES,
            200,
            it -> it.frame(DATA, 0, it.startHttp2().open("PUT", upload, 0), new byte[16_000])),
        new Misbehaviour(
            "Redis",
            KVS,
            150,
            it -> it.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1048576\r\n").send(new byte[1_000_000])),
        new Misbehaviour("chat", CHAT, 200, it -> it.send(new byte[4_000])),
        new Misbehaviour("dashboard", DASHBOARD, 100, sendsPart("GET", "/", 100_000)),
        new Misbehaviour("probes", PROBES, 100, it -> it.send("GET /ready HT")));
  }

  @Override
  public String toString() {
    return name;
  }
}
