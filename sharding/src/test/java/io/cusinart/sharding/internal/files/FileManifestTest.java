package io.cusinart.sharding.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gives malformed lists of files to their decoder. */
final class FileManifestTest {

  @Test
  void manifestIsDecodedOrRefused() throws IOException, InterruptedException {
    var bytes = new ByteArrayOutputStream();
    new FileManifest(
            List.of(new FileManifest.Entry("1/0.store", 9, -3), new FileManifest.Entry("x", 0, 0)))
        .writeTo(bytes);

    Fuzz.of(
            "manifests",
            Stream.of(bytes.toByteArray()),
            IOException.class,
            input ->
                assertThat(FileManifest.read(new ByteArrayInputStream(input)).entries())
                    .allMatch(each -> each.length() >= 0))
        .repeatably(3_000);
  }
}
