package shop;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.TaskContext;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

// tag::controller
@RestController
class InvoiceController {

  private final ExecutionEngine engine;

  InvoiceController(ExecutionEngine engine) {
    this.engine = engine;
  }

  @GetMapping("/invoices")
  List<String> render(@RequestParam List<Long> ids) {
    return engine.mapAll(
        (Long id, TaskContext task) -> task.service(Invoices.class).render(id), ids);
  }

  @ExceptionHandler
  @ResponseStatus(HttpStatus.NOT_FOUND)
  String onMissing(NoSuchInvoiceException missing) {
    return missing.getMessage();
  }
}
// end::controller
