package shop;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import java.time.Instant;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Writes one report every ten seconds, however many replicas there are. */
@Component
class ReportSchedule {

  private final ExecutionEngine engine;

  ReportSchedule(ExecutionEngine engine) {
    this.engine = engine;
  }

  @Scheduled(cron = "*/10 * * * * *")
  void writeReport() {
    // A timer may fire slightly early.
    long period = Instant.now().plusSeconds(1).getEpochSecond() / 10;
    DistributedComputation<Long, String> report =
        (number, task) -> task.service(Invoices.class).report(number);
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("report/" + period));
    engine.submit(report, period, once).join();
  }
}
