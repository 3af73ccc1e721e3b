package io.cusinart.core.operator.probes;

import io.cusinart.core.services.HealthIssue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Renders the pages for health probes. Pure. */
final class HealthPages {

  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int WRONG_METHOD = 405;
  private static final int UNAVAILABLE = 503;

  /** An HTTP response with its status code and plain text body. */
  record Page(int status, String contentType, String text) {
    Page(int status, String text) {
      this(status, "text/plain; charset=utf-8", text);
    }
  }

  private HealthPages() {}

  /**
   * Returns the response to a request; empty if it is the {@link MetricsPage}.
   *
   * @param reasons current health issues
   */
  static Optional<Page> of(String method, String uri, List<HealthIssue> reasons) {
    String path = uri.replaceAll("\\?.*", "");
    if (!List.of("/live", "/ready", "/metrics").contains(path)) {
      return Optional.of(new Page(NOT_FOUND, "not found; use /live, /ready or /metrics\n"));
    }
    if (!method.equals("GET") && !method.equals("HEAD")) {
      return Optional.of(new Page(WRONG_METHOD, "use GET\n"));
    }
    return switch (path) {
      case "/live" -> Optional.of(live(reasons));
      case "/ready" -> Optional.of(ready(reasons));
      default -> Optional.empty();
    };
  }

  private static Page live(List<HealthIssue> reasons) {
    return reasons.stream()
        .filter(each -> each.check().equals(HealthServer.FATAL_CHECK))
        .findFirst()
        .map(fatal -> new Page(UNAVAILABLE, fatal.text() + "\n"))
        .orElseGet(() -> new Page(OK, "live\n"));
  }

  private static Page ready(List<HealthIssue> reasons) {
    boolean ready = reasons.stream().noneMatch(HealthIssue::blocking);
    String lines =
        reasons.stream()
            .map(each ->
                "%s%s: %s\n"
                    .formatted(each.blocking() ? "" : "warning ", each.check(), each.text()))
            .collect(Collectors.joining());
    return ready ? new Page(OK, "ready\n" + lines) : new Page(UNAVAILABLE, lines);
  }
}
