package io.cusinart.core.node;

import io.cusinart.core.health.HealthReport;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import java.util.ArrayList;

/**
 * Encodes the reply to a health check; see {@code docs/internals/protocols/services.md}.
 * Thread-safe.
 */
final class LoadReportCodec implements MessageCodec<LoadReport> {

  private static final int INCARNATION = 1;
  private static final int PROCESSORS = 2;
  private static final int CPU_LOAD = 3;
  private static final int HEAP_USED = 4;
  private static final int HEAP_MAX = 5;
  private static final int QUEUED = 6;
  private static final int RUNNING = 7;
  private static final int BACKLOG = 8;
  private static final int COMPLETED = 9;
  private static final int SERVICE = 10;
  private static final int STUCK = 11;
  private static final int HEALTH = 12;

  private static final int HEALTH_WALL_CLOCK = 1;
  private static final int HEALTH_ISSUE = 2;

  private static final int ISSUE_CHECK = 1;
  private static final int ISSUE_BLOCKING = 2;
  private static final int ISSUE_TEXT = 3;

  private static final int BYTES_WITHOUT_ISSUES = 128;

  @Override
  public int sizeOf(LoadReport report) {
    int bytes = BYTES_WITHOUT_ISSUES;
    HealthReport health = report.self();
    if (health != null) {
      for (HealthIssue issue : health.reasons()) {
        bytes += issue.check().length() + issue.text().length();
      }
    }
    return bytes;
  }

  @Override
  public void write(LoadReport report, ProtobufWriter target) {
    target
        .fixed(INCARNATION, report.incarnation())
        .number(PROCESSORS, report.processors())
        .real(CPU_LOAD, report.cpuLoad())
        .number(HEAP_USED, report.heapUsedBytes())
        .number(HEAP_MAX, report.heapMaxBytes())
        .number(QUEUED, report.queued())
        .number(RUNNING, report.running())
        .number(BACKLOG, report.backlogNanos())
        .number(COMPLETED, report.completed())
        .number(SERVICE, report.serviceNanos())
        .number(STUCK, report.stuck());
    HealthReport health = report.self();
    if (health != null) {
      target.nested(HEALTH, nested -> writeHealth(health, nested));
    }
  }

  private static void writeHealth(HealthReport health, ProtobufWriter target) {
    target.fixed(HEALTH_WALL_CLOCK, health.wallMillis());
    for (HealthIssue issue : health.reasons()) {
      target.nested(
          HEALTH_ISSUE,
          nested ->
              nested
                  .text(ISSUE_CHECK, issue.check())
                  .flag(ISSUE_BLOCKING, issue.blocking())
                  .text(ISSUE_TEXT, issue.text()));
    }
  }

  @Override
  public LoadReport read(ProtobufReader source) {
    long[] numbers = new long[STUCK + 1];
    double cpuLoad = 0;
    HealthReport health = null;
    for (int field = source.next(); field != 0; field = source.next()) {
      switch (field) {
        case INCARNATION -> numbers[field] = source.fixed();
        case CPU_LOAD -> cpuLoad = source.real();
        case PROCESSORS, QUEUED, RUNNING, STUCK -> numbers[field] = source.smallNumber();
        case HEAP_USED, HEAP_MAX, BACKLOG, COMPLETED, SERVICE -> numbers[field] = source.number();
        case HEALTH -> health = readHealth(source.nested());
        default -> source.skip();
      }
    }
    return new LoadReport(
        numbers[INCARNATION],
        (int) numbers[PROCESSORS],
        cpuLoad,
        numbers[HEAP_USED],
        numbers[HEAP_MAX],
        (int) numbers[QUEUED],
        (int) numbers[RUNNING],
        numbers[BACKLOG],
        numbers[COMPLETED],
        numbers[SERVICE],
        (int) numbers[STUCK],
        health);
  }

  private static HealthReport readHealth(ProtobufReader source) {
    long wallMillis = 0;
    var issues = new ArrayList<HealthIssue>();
    for (int field = source.next(); field != 0; field = source.next()) {
      switch (field) {
        case HEALTH_WALL_CLOCK -> wallMillis = source.fixed();
        case HEALTH_ISSUE -> issues.add(readIssue(source.nested()));
        default -> source.skip();
      }
    }
    return new HealthReport(wallMillis, issues);
  }

  private static HealthIssue readIssue(ProtobufReader source) {
    String check = "";
    boolean blocking = false;
    String text = "";
    for (int field = source.next(); field != 0; field = source.next()) {
      switch (field) {
        case ISSUE_CHECK -> check = source.text();
        case ISSUE_BLOCKING -> blocking = source.flag();
        case ISSUE_TEXT -> text = source.text();
        default -> source.skip();
      }
    }
    return new HealthIssue(check, blocking, text);
  }
}
