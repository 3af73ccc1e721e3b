import io.cusinart.core.Cusinart;
import io.cusinart.log.CommitLog;
import io.cusinart.log.CommitLogs;
import io.cusinart.log.LogProcessor;
import io.cusinart.log.LogProducer;
import java.time.Duration;

/**
 * Turns a log of orders into a log of invoices, on the cluster of {@code cusinart up --nodes 3
 * --service log}. Run it with {@code cusinart submit examples/Billing.java}.
 */
public class Billing {

  /** Prices an order such as "3 x 250". */
  static String invoice(String order) {
    String[] parts = order.split(" x ");
    return order + " = " + Long.parseLong(parts[0]) * Long.parseLong(parts[1]);
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect();
        var logs = CommitLogs.open(node.services())) {
      CommitLog orders = logs.create("orders");
      // The producer outlasts a restart of all nodes. Its close throws if an append has failed.
      try (LogProducer producer = orders.producer(Duration.ofMinutes(5))) {
        producer.append("ada", "3 x 250");
        producer.append("bob", "many x 100");
        producer.append("eve", "2 x 40");
      }

      LogProcessor billing =
          orders
              .group("billing")
              .inKeyOrder()
              .resultsTo(logs.create("invoices"))
              .failuresTo(logs.create("failed"))
              .process(node.engine(), (record, task) -> invoice(record.text()));
      billing.awaitEnd();

      logs.list().forEach(log -> System.out.println(log.name() + ": " + log.next() + " records"));
    }
  }
}
