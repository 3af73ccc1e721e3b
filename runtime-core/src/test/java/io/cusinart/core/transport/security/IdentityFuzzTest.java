package io.cusinart.core.transport.security;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds random bytes to the parser in place of one of the three identity files. */
final class IdentityFuzzTest {

  /** Fewer inputs than usual, since a certificate takes a millisecond to parse. */
  private static final int MANY = 100_000;

  private static final int CHAIN = 0;
  private static final int KEY = 1;
  private static final int AUTHORITY = 2;

  @TempDir private Path directory;

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte[] input(int file, String text) {
    return ((char) file + text).getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Creates inputs whose first byte selects the file that the rest replaces. */
  private Fuzz files() {
    PemFiles good = PemFiles.read(TestAuthority.create("ours").node(directory, "a"));
    Instant now = Instant.now();
    return Fuzz.of(
            "identity",
            RuntimeFailure.Invalid.class,
            input -> {
              int file = input.length == 0 ? CHAIN : Math.floorMod(input[0], 3);
              String rest =
                  text(Arrays.copyOfRange(input, Math.min(1, input.length), input.length));
              LoadedIdentity.of(
                  new PemFiles(
                      directory,
                      file == CHAIN ? rest : good.chain(),
                      file == KEY ? rest : good.key(),
                      file == AUTHORITY ? rest : good.authority()),
                  now);
            })
        .with(
            Stream.of(
                input(CHAIN, good.chain()),
                input(CHAIN, good.chain() + good.authority()),
                input(KEY, good.key()),
                input(AUTHORITY, good.authority())));
  }

  @Test
  void randomIdentityFilesAreLoadedOrRejected() throws Exception {
    files().quickly();
  }

  @Test
  @Tag("long")
  void manyRandomIdentityFilesAreLoadedOrRejected() throws Exception {
    files().longer(MANY);
  }
}
