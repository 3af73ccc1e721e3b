package shop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Service;

/**
 * An ordinary bean. Each replica has its own, and tasks use the one of the replica that runs them.
 */
@Service
class Invoices {

  private static final Logger LOG = LoggerFactory.getLogger(Invoices.class);

  String render(long id) throws InterruptedException {
    if (id < 1) {
      throw new NoSuchInvoiceException(id);
    }
    // Stands for work that is worth spreading over the replicas.
    Thread.sleep(50);
    LOG.debug("Rendered invoice {}", id);
    return "invoice " + id;
  }

  String report(long period) {
    LOG.info("Writing report {}", period);
    return "report " + period;
  }
}
