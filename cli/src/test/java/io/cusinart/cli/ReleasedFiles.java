package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The files that earlier versions have written. The archives never change. */
public final class ReleasedFiles {

  private ReleasedFiles() {}

  /** Unpacks {@code compatibility/NAME.zip}, with permissions for the owner only. */
  public static void unpack(String name, Path directory) throws IOException {
    var folderMode =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    String resource = "/compatibility/" + name + ".zip";
    try (var archive =
        new ZipInputStream(requireNonNull(ReleasedFiles.class.getResourceAsStream(resource)))) {
      for (ZipEntry entry; (entry = archive.getNextEntry()) != null; ) {
        Path file = resolve(directory, entry.getName());
        Files.createDirectories(requireNonNull(file.getParent()), folderMode);
        Files.copy(archive, file);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }

  /** Resolves a name as UTF-8, which {@link Path#resolve} refuses in a locale with ASCII. */
  static Path resolve(Path directory, String name) {
    String encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20").replace("%2F", "/");
    return Path.of(URI.create(directory.toUri().toString().replaceFirst("/?$", "/") + encoded));
  }

  /** Checks that a JSON file has version 1, and that its reader refuses a file of version 2. */
  public static void assertVersioned(Path file, ThrowingCallable reader) throws IOException {
    assertThat(new ObjectMapper().readTree(file.toFile()).path("version").intValue()).isOne();
    assertThatCode(reader).doesNotThrowAnyException();

    Files.writeString(file, "{\"nodes\":7,\"version\":2}");
    assertThatThrownBy(reader)
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage(
            "%s has version 2, but this release reads up to version 1; use the release that wrote it, or a later one",
            file);
  }
}
