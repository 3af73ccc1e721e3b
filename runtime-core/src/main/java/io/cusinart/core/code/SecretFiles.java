package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.core.support.text.TextDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the secrets in a folder that is sent to workers: private keys and invitations by their
 * content, and the directories of authorities, profiles and nodes by their layout. Not thread-safe.
 */
public final class SecretFiles {

  /** Larger files are data, and are not searched. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The first bytes of a key in DER, in hexadecimal: a sequence with a version, and then the
   * algorithm of PKCS#8, the modulus of PKCS#1 or the key of SEC 1.
   */
  private static final Pattern DER_KEY =
      Pattern.compile("30(82....|81..|[0-7].)0201(0[01]30..06|00028[12]|0104)");

  /** The first bytes of a key store in the format JKS or PKCS#12. */
  private static final Pattern KEY_STORE = Pattern.compile("feedfeed|30(83......|82....|80)020103");

  private final Path root;
  private final Map<Path, Optional<Path>> secretDirectories = new HashMap<>();

  /** Creates a search of the files below a folder. */
  public SecretFiles(Path root) {
    this.root = root;
  }

  /**
   * Returns the secret that a file is, or the secret directory that it is in. Blocks.
   *
   * @param file a file below the folder
   */
  public Optional<Path> find(Path file) throws IOException {
    byte[] content = Files.size(file) > MAX_BYTES ? new byte[0] : Files.readAllBytes(file);
    return findResource(file, content)
        .or(() -> Optional.of(file).filter(_ -> hasBinaryKey(content)));
  }

  /** Like {@link #find}, but accepts binary keys, which a program loads as its own resources. */
  Optional<Path> findResource(Path file, byte[] content) {
    return Optional.ofNullable(file.getParent())
        .flatMap(this::findDirectory)
        .or(() -> Optional.of(file).filter(_ -> hasSecretText(content)));
  }

  private Optional<Path> findDirectory(Path directory) {
    Optional<Path> found = secretDirectories.get(directory);
    if (found == null) {
      found =
          Optional.ofNullable(directory.getParent())
              .filter(parent -> parent.startsWith(root))
              .flatMap(this::findDirectory)
              .or(() -> Optional.of(directory).filter(this::isSecretDirectory));
      secretDirectories.put(directory, found);
    }
    return found;
  }

  /** Profiles and the data of nodes also hold settings with passwords, and the keys of S3. */
  private boolean isSecretDirectory(Path directory) {
    // An authority or a node in the user's working directory must not hide the other files there.
    boolean below = !directory.equals(root);
    return (has(directory, "profile.json") && has(directory, "tls/key.pem"))
        || (has(directory, "node.json") && has(directory, "key.pem"))
        || (below && (has(directory, "authority-key.pem") || has(directory, "node.lock")));
  }

  private static boolean has(Path directory, String name) {
    return Files.exists(directory.resolve(name));
  }

  private static boolean hasSecretText(byte[] content) {
    if (content.length > MAX_BYTES) {
      return false;
    }
    // A secret is ASCII, so without its zeros it is also found in UTF-16 that has no mark.
    var text = new String(content, TextDecoder.charsetOf(content, ISO_8859_1));
    return SecretText.isIn(new String(content, ISO_8859_1))
        || SecretText.isIn(text.replace("\uFEFF", "").replace("\0", ""));
  }

  private static boolean hasBinaryKey(byte[] content) {
    String start = HexFormat.of().formatHex(content, 0, Math.min(content.length, 16));
    return DER_KEY.matcher(start).lookingAt()
        || (KEY_STORE.matcher(start).lookingAt() && !isTrustStore(content));
  }

  /** The kinds of a store's entries can be read without its password. */
  private static boolean isTrustStore(byte[] content) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(content), null);
      for (String alias : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias)) {
          return false;
        }
      }
      return true;
    } catch (IOException | GeneralSecurityException _) {
      return false;
    }
  }
}
