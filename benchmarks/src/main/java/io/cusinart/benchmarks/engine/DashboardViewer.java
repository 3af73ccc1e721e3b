package io.cusinart.benchmarks.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.security.auth.module.UnixSystem;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.dashboard.internal.Dashboard;
import io.cusinart.dashboard.internal.DashboardSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A dashboard in this JVM, and a browser or a client that polls it as the page does. */
final class DashboardViewer implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Dashboard dashboard;
  private final @Nullable Process browser;

  /** Used only on the timer's thread. */
  private String cursor = "";

  DashboardViewer(List<String> nodes, Optional<String> program) throws IOException {
    var settings = new DashboardSettings("127.0.0.1", 0, List.of());
    dashboard = Dashboard.start(settings, settings.host(), Optional.empty(), () -> nodes);
    browser = program.isPresent() ? startBrowser(program.get(), dashboard.url()) : null;
    if (browser == null) {
      var _ = timer.scheduleWithFixedDelay(this::poll, 0, 1, TimeUnit.SECONDS);
    }
  }

  private static Process startBrowser(String program, String url) throws IOException {
    var command =
        new ArrayList<>(
            List.of(program, "--headless", "--disable-gpu", "--window-size=1280,1000", url));
    command.addAll(List.of("--disable-background-networking", "--disable-component-update"));
    if (new UnixSystem().getUid() == 0) {
      // Chromium does not start as root otherwise.
      command.add("--no-sandbox");
    }
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private void poll() {
    cursor = overview(cursor).at("/changes/cursor").asText();
  }

  private JsonNode overview(String after) {
    var uri = URI.create(dashboard.url() + "api/overview?cursor=" + after);
    try (InputStream in = uri.toURL().openStream()) {
      return JSON.readTree(in);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Fails if the page was not open. The dashboard polls the workers only after a request. */
  void checkThatItShowsTasks() {
    if (overview("").at("/changes/bars").isEmpty()) {
      throw new MeasurementFailure("the dashboard has shown no task, so its cost was not measured");
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    if (browser != null) {
      browser.destroy();
      var _ = browser.onExit().orTimeout(30, TimeUnit.SECONDS).join();
    }
    dashboard.close();
  }
}
