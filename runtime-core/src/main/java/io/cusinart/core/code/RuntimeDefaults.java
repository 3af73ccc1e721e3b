package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigRenderOptions;
import io.cusinart.core.settings.ReferenceConf;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;

/** Serves a {@code reference.conf} that has only the settings below {@code cusinart}. Stateless. */
final class RuntimeDefaults extends URLStreamHandler {

  private static final String ROOT = "cusinart";

  private RuntimeDefaults() {}

  static URL url() throws MalformedURLException {
    return URL.of(URI.create("cusinart:/reference.conf"), new RuntimeDefaults());
  }

  @Override
  protected URLConnection openConnection(URL location) {
    return new URLConnection(location) {
      @Override
      public void connect() {}

      @Override
      public InputStream getInputStream() {
        String text =
            ReferenceConf.read(ROOT).root().withOnlyKey(ROOT).render(ConfigRenderOptions.concise());
        return new ByteArrayInputStream(text.getBytes(UTF_8));
      }
    };
  }
}
