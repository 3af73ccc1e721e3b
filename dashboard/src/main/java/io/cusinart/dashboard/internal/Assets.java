package io.cusinart.dashboard.internal;

import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The files of the page, in memory. Immutable. A request can name no other resource. */
final class Assets {
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

  private static final List<String> OWN_FILES =
      List.of(
          "index.html",
          "icon.svg",
          "style.css",
          "main.js",
          "dom.js",
          "format.js",
          "tables.js",
          "charts.js",
          "timeline.js",
          "failures.js",
          "actors.js",
          "slow.js",
          "panel.js",
          "job.js",
          "task.js");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** One file. */
  record Asset(String contentType, Buffer content) {}

  private final Map<String, Asset> byPath = new HashMap<>();

  Assets() {
    OWN_FILES.forEach(each -> byPath.put("/" + each, load(each)));
    byPath.put("/uplot.js", load(UPLOT + "uPlot.iife.min.js"));
    byPath.put("/uplot.css", load(UPLOT + "uPlot.min.css"));
  }

  private static Asset load(String resource) {
    try (InputStream in = Assets.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IllegalStateException("the class path lacks " + resource + " of the dashboard");
      }
      String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
      return new Asset(type + "; charset=utf-8", Buffer.buffer(in.readAllBytes()));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  Optional<Asset> find(String path) {
    return Optional.ofNullable(byPath.get(path.equals("/") ? "/index.html" : path));
  }
}
