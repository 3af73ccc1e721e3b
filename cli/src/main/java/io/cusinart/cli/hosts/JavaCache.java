package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleFinder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Packs the Java runtimes for hosts, and keeps them for later commands. Several processes may use
 * one directory, which has {@code ID/runtime.tar.gz} and {@code ID/loader} for each runtime. Not
 * thread-safe.
 */
final class JavaCache {

  private static final String PACKED = "runtime.tar.gz";
  private static final String LOADER = "loader";
  private static final int ID_LENGTH = 16;
  private static final int MIN_VERSION = 25;
  private static final int MAX_PROGRAM_BYTES = 1 << 20;

  /** The tools for development. The compiler stays, because programs may use it. */
  private static final Pattern OMITTED_MODULES =
      Pattern.compile(
          "jdk\\.(jlink|jpackage|javadoc|jdeps|jshell|jconsole|editpad|hotspot\\.agent|jdi|jstatd|jartool)");

  private static final Pattern PACKED_FILES =
      Pattern.compile("release|(bin|conf|legal|lib)/(?!src\\.zip|server/classes.*_coh).*");

  private static final List<String> TRUST_STORES =
      List.of("lib/security/cacerts", "lib/security/jssecacerts");
  private static final String SECURITY_PROPERTIES = "conf/security/java.security";

  private static final Pattern LOADER_PATH = Pattern.compile("/[\\w./+-]*/ld[\\w.-]*\\.so[.0-9]*");
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"([0-9]{1,4})");

  /** Fills an empty directory, and returns the home of a Java. */
  private interface Source {
    Path provide(Path scratch) throws IOException, InterruptedException;
  }

  private final Path directory;
  private final Path ownHome;
  private final ProgressReporter progress;

  /** Creates a cache in a directory, for a machine whose Java has this home. */
  JavaCache(Path directory, Path ownHome, ProgressReporter progress) {
    this.directory = directory.toAbsolutePath();
    this.ownHome = ownHome;
    this.progress = progress;
  }

  /** Returns the user's cache, which is where the launcher has its own. */
  static JavaCache ofUser(ProgressReporter progress) {
    Path caches =
        variable("CUSINART_CACHE")
            .or(() -> variable("XDG_CACHE_HOME").map(path -> path.resolve("cusinart")))
            .or(() -> variable("HOME").map(path -> path.resolve(".cache/cusinart")))
            .orElseGet(() -> Path.of(System.getProperty("user.home", ""), ".cache/cusinart"));
    return new JavaCache(
        caches.resolve("java"), Path.of(System.getProperty("java.home", "")), progress);
  }

  private static Optional<Path> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank()).map(Path::of);
  }

  /** Returns the policy of a command, with the archive that it or an earlier one has given. */
  JavaPolicy policyOf(HostPaths given, String archive) throws InterruptedException {
    return new JavaPolicy(given, !archive.isEmpty(), addIfPresent(archive), own());
  }

  /** Returns the runtime of this machine's Java, without making it yet. */
  JavaRuntime own() {
    try {
      var identity = new StringBuilder(Files.readString(ownHome.resolve("release")) + ownHome);
      // Users and system updates change these files without a new release.
      for (String name :
          Stream.concat(TRUST_STORES.stream(), Stream.of(SECURITY_PROPERTIES)).toList()) {
        if (Files.isReadable(ownHome.resolve(name))) {
          identity.append(name).append(CodeFile.hashOf(ownHome.resolve(name)));
        }
      }
      return new JavaRuntime(idOf(Sha256.of(identity.toString())), loaderOf(ownHome));
    } catch (IOException _) {
      // This matters only for hosts without Java, and then it fits none.
      return new JavaRuntime("", "");
    }
  }

  /**
   * Returns the runtime in a tar archive, and packs it if that has not been done. It is empty
   * without such a file: the archive of an earlier command may have been deleted since.
   *
   * @throws RuntimeFailure.Invalid if the file is not an archive of a suitable Java
   */
  Optional<JavaRuntime> addIfPresent(String file) throws InterruptedException {
    Path archive = Path.of(file);
    if (!Files.isRegularFile(archive)) {
      return Optional.empty();
    }
    try (var _ = progress.start(() -> "reading " + archive)) {
      String id = idOf(CodeFile.hashOf(archive));
      Path entry = fill(id, scratch -> unpack(archive, scratch));
      return Optional.of(new JavaRuntime(id, Files.readString(entry.resolve(LOADER))));
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  /**
   * Returns the compressed archive of a runtime. That of this machine is made at the first call.
   */
  Path fileOf(JavaRuntime runtime) throws InterruptedException {
    try (var _ = progress.start(() -> "making a Java runtime for the hosts")) {
      return fill(runtime.id(), this::link).resolve(PACKED);
    } catch (IOException failed) {
      throw failure(failed);
    }
  }

  private UncheckedIOException failure(IOException failed) {
    return new UncheckedIOException(
        "Java cannot be packed in %s (%s); check that the disk has space, or set CUSINART_CACHE to another directory"
            .formatted(directory, failed.getMessage()),
        failed);
  }

  private static String idOf(String hash) {
    return "java-" + hash.substring(0, ID_LENGTH);
  }

  /** Returns the directory of a runtime, which appears only when it is complete. */
  private Path fill(String id, Source source) throws IOException, InterruptedException {
    Path entry = directory.resolve(id);
    if (Files.exists(entry.resolve(PACKED)) && Files.exists(entry.resolve(LOADER))) {
      return entry;
    }
    Path scratch = TemporaryDirectory.deleteOnExit(TemporaryDirectory.createIn(directory));
    try {
      Path home = source.provide(Files.createDirectory(scratch.resolve("source")));
      Files.writeString(scratch.resolve(LOADER), loaderOf(home));
      Files.write(scratch.resolve("files"), filesOf(home));
      LocalTool.run(
          scratch,
          List.of(
              "tar",
              "-czhf",
              PACKED,
              "-C",
              home.toString(),
              "-T",
              scratch.resolve("files").toString()));
      Files.createDirectories(entry);
      for (String name : List.of(LOADER, PACKED)) {
        try (var file = FileChannel.open(scratch.resolve(name))) {
          file.force(true);
        }
        Files.move(scratch.resolve(name), entry.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      }
      return entry;
    } finally {
      TemporaryDirectory.delete(scratch);
    }
  }

  /** Follows links, because the packages of Linux distributions keep some files elsewhere. */
  private static List<String> filesOf(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home, FileVisitOption.FOLLOW_LINKS)) {
      return files
          .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
          .map(file -> home.relativize(file).toString())
          .filter(PACKED_FILES.asMatchPredicate())
          .sorted()
          .toList();
    }
  }

  /**
   * Links a runtime. A JRE has no jlink, and some JDKs lack its input; they are sent as they are.
   */
  private Path link(Path scratch) throws InterruptedException {
    String modules =
        ModuleFinder.ofSystem().findAll().stream()
            .map(module -> module.descriptor().name())
            .filter(OMITTED_MODULES.asMatchPredicate().negate())
            .collect(Collectors.joining(","));
    try {
      LocalTool.run(
          scratch,
          List.of(
              ownHome.resolve("bin/jlink").toString(),
              "--add-modules",
              modules,
              "--generate-cds-archive",
              "--output",
              "runtime"));
      Path runtime = scratch.resolve("runtime");
      // From jmod files, jlink takes the trust store with which the JDK was released.
      for (String name : TRUST_STORES) {
        if (Files.isReadable(ownHome.resolve(name))) {
          Files.copy(
              ownHome.resolve(name), runtime.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
      }
      return runtime;
    } catch (IOException _) {
      return ownHome;
    }
  }

  private static Path unpack(Path archive, Path scratch) throws IOException, InterruptedException {
    try {
      LocalTool.run(scratch, List.of("tar", "-xf", archive.toString()));
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be unpacked (%s); --java takes a .tar.gz of a JDK or JRE"
              .formatted(archive, failed.getMessage()));
    }
    Optional<Path> home;
    try (Stream<Path> folders = Files.walk(scratch, 2)) {
      home =
          folders
              .filter(each ->
                  Stream.of("bin/java", "release")
                      .map(each::resolve)
                      .allMatch(Files::isRegularFile))
              .findFirst();
    }
    if (home.isEmpty() || loaderOf(home.get()).isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "%s has no Java for Linux; give --java the archive for the hosts' system"
              .formatted(archive));
    }
    int version =
        VERSION
            .matcher(Files.readString(home.get().resolve("release")))
            .results()
            .mapToInt(match -> Integer.parseInt(match.group(1)))
            .findFirst()
            .orElse(0);
    if (version < MIN_VERSION) {
      throw new RuntimeFailure.Invalid(
          "%s has Java %s, but nodes need %s or newer".formatted(archive, version, MIN_VERSION));
    }
    return home.get();
  }

  /** Returns the first path of a loader in {@code bin/java}; empty if that is no ELF file. */
  private static String loaderOf(Path home) throws IOException {
    try (InputStream in = Files.newInputStream(home.resolve("bin/java"))) {
      String bytes = new String(in.readNBytes(MAX_PROGRAM_BYTES), StandardCharsets.ISO_8859_1);
      return bytes.startsWith("\177ELF")
          ? LOADER_PATH.matcher(bytes).results().map(MatchResult::group).findFirst().orElse("")
          : "";
    }
  }
}
