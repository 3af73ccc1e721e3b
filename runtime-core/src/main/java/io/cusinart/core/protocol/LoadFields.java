package io.cusinart.core.protocol;

import io.cusinart.core.health.LoadReport;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;

/** The fields of a load report, which is a nested message of a reply. Stateless. */
final class LoadFields {

  private static final int PROCESSORS = 2;
  private static final int CPU_LOAD = 3;
  private static final int HEAP_USED = 4;
  private static final int INCARNATION = 5;
  private static final int HEAP_MAX = 6;
  private static final int QUEUED = 7;
  private static final int RUNNING = 8;
  private static final int BACKLOG = 9;
  private static final int COMPLETED = 10;
  private static final int SERVICE = 11;
  private static final int STUCK = 12;

  private LoadFields() {}

  static void write(ProtobufWriter out, LoadReport load) {
    out.fixed(INCARNATION, load.incarnation())
        .number(PROCESSORS, load.processors())
        .real(CPU_LOAD, load.cpuLoad())
        .number(HEAP_USED, load.heapUsedBytes())
        .number(HEAP_MAX, load.heapMaxBytes())
        .number(QUEUED, load.queued())
        .number(RUNNING, load.running())
        .number(BACKLOG, load.backlogNanos())
        .number(COMPLETED, load.completed())
        .number(SERVICE, load.serviceNanos())
        .number(STUCK, load.stuck());
  }

  static LoadReport read(ProtobufReader in) {
    long[] numbers = new long[STUCK + 1];
    long incarnation = 0;
    double cpu = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case INCARNATION -> incarnation = in.fixed();
        case CPU_LOAD -> cpu = in.real();
        case PROCESSORS, QUEUED, RUNNING, STUCK -> numbers[field] = in.smallNumber();
        case HEAP_USED, HEAP_MAX, BACKLOG, COMPLETED, SERVICE -> numbers[field] = in.number();
        default -> in.skip();
      }
    }
    return new LoadReport(
        incarnation,
        (int) numbers[PROCESSORS],
        cpu,
        numbers[HEAP_USED],
        numbers[HEAP_MAX],
        (int) numbers[QUEUED],
        (int) numbers[RUNNING],
        numbers[BACKLOG],
        numbers[COMPLETED],
        numbers[SERVICE],
        (int) numbers[STUCK],
        null);
  }
}
