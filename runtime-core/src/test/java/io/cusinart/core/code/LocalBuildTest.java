package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalBuildTest {
  private static LocalBuild buildOf(Path... entries) throws IOException {
    try (var loader =
        new BuildClassLoader(List.of(entries), ClassLoader.getSystemClassLoader(), Set.of())) {
      return new LocalBuild(ClassPath.of(loader, "host"), 1_000, true);
    }
  }

  /** Creates a folder of files, which are given as NAME=CONTENT. */
  private static Path folder(Path parent, String... files) throws IOException {
    Path folder = Files.createTempDirectory(parent, "classes");
    for (String each : files) {
      Path file = folder.resolve(each.substring(0, each.indexOf('=')));
      Files.createDirectories(requireNonNull(file.getParent()));
      Files.writeString(file, each.substring(each.indexOf('=') + 1));
    }
    return folder;
  }

  private static Path jar(Path parent, String... files) throws IOException {
    return Files.write(
        Files.createTempFile(parent, "lib", ".jar"),
        ClassFolder.pack(ClassFolder.read(folder(parent, files), 1_000)));
  }

  @Test
  void aFolderEqualsAJarWithTheSameAndFurtherPackages(@TempDir Path directory) throws IOException {
    BuildDigest client =
        buildOf(folder(directory, "app/A.class=1", "data.txt=2", "logback.xml=3")).digest();
    BuildDigest worker =
        buildOf(jar(directory, "app/A.class=1", "data.txt=2", "lib/B.class=4")).digest();

    assertThat(client.isContainedIn(worker)).isTrue();
    assertThat(worker.isContainedIn(client)).isFalse();
    assertThat(worker.findDifferentPackage(client)).isEmpty();
  }

  @Test
  void aLaterDigestDescribesWholeJarsAndTheFoldersThatWereShipped(@TempDir Path directory)
      throws IOException {
    Path classes = folder(directory, "app/A.class=1", "app/B.class=2", "application.conf=a:1");
    Path library = jar(directory, "a.txt=3", "lib/C.class=4", "more/D.class=5");
    BuildDigest whole =
        BuildScan.read(List.of(classes, library), new BuildScan.Options(1_000, false, Set.of()))
            .digest();
    LocalBuild build = buildOf(classes, library);

    assertThat(build.sampleClasses()).containsExactly("app/A.class", "lib/C.class");
    Files.writeString(classes.resolve("app/B.class"), "compiled again");

    assertThat(build.digest()).isEqualTo(whole);
  }

  @Test
  void aHashThatAWorkerKnowsIsUsedForThatWorkerAlone(@TempDir Path directory) throws IOException {
    Path app = jar(directory, "app/A.class=1");
    Path library = jar(directory, "lib/B.class=2");
    String ofApp = CodeFile.hashOf(app);
    String ofLibrary = CodeFile.hashOf(library);
    String claimed = "0".repeat(64);
    LocalBuild build = buildOf(app, library);

    assertThat(build.files(Map.of(CodeFile.checksumOf(library), claimed)))
        .extracting(CodeFile::hash)
        .containsExactly(ofApp, claimed);
    Files.writeString(app, "built again");

    assertThat(library).hasBinaryContent(build.readChunk(ofLibrary, 0));
    assertThat(build.files()).extracting(CodeFile::hash).containsExactly(ofApp, ofLibrary);
  }

  @Test
  void aJarWithAKnownHashIsListedUnchangedAfterARebuild(@TempDir Path directory)
      throws IOException {
    Path app = jar(directory, "app/A.class=1");
    var known = Map.of(CodeFile.checksumOf(app), CodeFile.hashOf(app));
    LocalBuild build = buildOf(app);
    List<CodeFile> first = build.files(known);

    Files.writeString(app, "built again");

    assertThat(build.files(known)).isEqualTo(first);
    assertThat(build.files()).isEqualTo(first);
    assertThatThrownBy(() -> build.readChunk(first.getFirst().hash(), 0))
        .hasMessageContaining("start the program again");
    Files.delete(app);
    assertThat(build.files()).isEqualTo(first);
  }

  @Test
  void aLibraryInAnExecutableJarHasTheChecksumOfItsFile(@TempDir Path directory)
      throws IOException {
    Path library = jar(directory, "lib/B.class=2");
    String checksum = CodeFile.checksumOf(library);
    String claimed = "0".repeat(64);
    var build =
        new LocalBuild(
            launch(executableJar(directory.resolve("shop.jar"), library, "1")), 1_000, true);

    assertThat(build.files(Map.of(checksum, claimed)))
        .contains(new CodeFile("lib.jar", claimed, Files.size(library)));
    var _ = build.files();
    assertThat(build.checksumsByHash()).isEqualTo(Map.of(CodeFile.hashOf(library), checksum));
  }

  @Test
  void aLongManifestAddsItsClassPath(@TempDir Path directory) throws IOException {
    Path library = jar(directory, "lib/B.class=2");
    var manifest = new StringBuilder("Class-Path: " + library.getFileName() + "\n\n");
    for (int i = 0; i < 5_000; i++) {
      manifest.append("Name: file").append(i).append("\nSealed: true\n\n");
    }
    for (String newline : List.of("\r\n", "\n")) {
      byte[] bytes = manifest.toString().replace("\n", newline).getBytes(UTF_8);
      Path app =
          Files.write(
              Files.createTempFile(directory, "app", ".jar"),
              ClassFolder.pack(new TreeMap<>(Map.of("META-INF/MANIFEST.MF", bytes))));

      assertThat(ClassPath.withManifestEntries(List.of(app))).containsExactly(app, library);
    }
  }

  @Test
  void changedClassesAndResourcesAreNoticed(@TempDir Path directory) throws IOException {
    BuildDigest worker = buildOf(folder(directory, "app/A.class=1", "app/a.txt=1")).digest();
    BuildDigest otherClass = buildOf(folder(directory, "app/A.class=2", "app/a.txt=1")).digest();
    BuildDigest otherResource = buildOf(folder(directory, "app/A.class=1", "app/a.txt=2")).digest();

    assertThat(otherClass.findDifferentPackage(worker)).contains("app.*");
    assertThat(otherResource.isContainedIn(worker)).isFalse();
  }

  @Test
  void theRuntimeHiddenFilesAndTheDataOfNodesAreNotShipped(@TempDir Path directory)
      throws IOException {
    Path plain = folder(directory, "app/A.class=1");
    Path busy =
        folder(
            directory,
            "app/A.class=1",
            ".env=secret",
            "data/cluster.json={}",
            "data/log=x",
            "old.jar=x");

    assertThat(buildOf(busy, jar(directory, "org/slf4j/Logger.class=1")).files())
        .extracting(CodeFile::hash)
        .containsExactly(buildOf(plain).files().getFirst().hash());
  }

  @Test
  void aRebuiltJarAndALargeFolderAreReported(@TempDir Path directory) throws IOException {
    Path jar = jar(directory, "app/A.class=1");
    LocalBuild build = buildOf(jar);
    Files.copy(
        jar(directory, "app/A.class=1", "app/B.class=2"), jar, StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(build::digest).hasMessageContaining("start the program again");
    assertThatThrownBy(buildOf(folder(directory, "big=" + "x".repeat(1_001)))::digest)
        .hasMessageContaining("max-build-bytes");
  }

  @Test
  void aJarThatIsRebuiltAfterTheComparisonIsNotShipped(@TempDir Path directory) throws IOException {
    Path jar = jar(directory, "app/A.class=1");
    LocalBuild build = buildOf(jar);
    var _ = build.digest();
    Files.copy(
        jar(directory, "app/A.class=2", "app/B.class=2"), jar, StandardCopyOption.REPLACE_EXISTING);

    assertThatThrownBy(build::files).hasMessageContaining("start the program again");
  }

  /** Returns the class path that Boot's launcher makes of an archive with one library. */
  private static ClassPath launch(Path archive) throws IOException {
    var unused =
        new URLStreamHandler() {
          @Override
          protected URLConnection openConnection(URL url) throws IOException {
            throw new IOException("the build must be read without Boot's handler");
          }
        };
    String prefix =
        "jar:nested:" + archive.toUri().getRawPath().replace("!", "%21") + "/!BOOT-INF/";
    URL[] nested = {
      URL.of(URI.create(prefix + "classes/!/"), unused),
      URL.of(URI.create(prefix + "lib/lib.jar!/"), unused)
    };
    try (var outer = new URLClassLoader(BuildClassLoader.urlsOf(List.of(archive)), null);
        var launched = new URLClassLoader(nested, outer)) {
      return ClassPath.of(launched, "host");
    }
  }

  private static Path executableJar(Path file, Path library, String content) throws IOException {
    var contents = new TreeMap<String, byte[]>();
    contents.put("BOOT-INF/classes/app/A.class", content.getBytes(UTF_8));
    contents.put("BOOT-INF/lib/lib.jar", Files.readAllBytes(library));
    contents.put("META-INF/services/app.Plugin", "app.A".getBytes(UTF_8));
    contents.put("META-INF/services/java.nio.file.spi.FileSystemProvider", new byte[1]);
    contents.put("org/springframework/boot/loader/launch/JarLauncher.class", new byte[1]);
    return Files.write(file, ClassFolder.pack(contents));
  }

  @Test
  void anExecutableJarEqualsItsParts(@TempDir Path directory) throws IOException {
    Path library = jar(directory, "lib/B.class=2", "application.conf=shop.vat=19");
    Path archive = executableJar(directory.resolve("my shop+100%!.jar"), library, "1");
    LocalBuild parts =
        buildOf(
            folder(directory, "META-INF/services/app.Plugin=app.A"),
            folder(directory, "app/A.class=1"),
            library);

    var build = new LocalBuild(launch(archive), 1_000, true);

    assertThat(build.digest()).isEqualTo(parts.digest());
    assertThat(CodeFile.idOf(build.files())).isEqualTo(CodeFile.idOf(parts.files()));
    CodeFile shipped = build.files().getLast();
    assertThat(library)
        .hasSize(shipped.size())
        .hasBinaryContent(build.readChunk(shipped.hash(), 0));
    assertThat(build.readChunk(shipped.hash(), shipped.size() - 1)).hasSize(1);
  }

  @Test
  void anExecutableJarThatIsRebuiltOrTooLargeIsReported(@TempDir Path directory)
      throws IOException {
    Path library = jar(directory, "lib/B.class=2");
    Path archive = executableJar(directory.resolve("shop.jar"), library, "1");
    var running = new LocalBuild(launch(archive), 1_000, true);

    executableJar(archive, library, "x".repeat(1_001));

    assertThatThrownBy(running::digest).hasMessageContaining("start the program again");
    assertThatThrownBy(new LocalBuild(launch(archive), 1_000, true)::digest)
        .hasMessageContainingAll("BOOT-INF/classes", "max-build-bytes");
  }

  @Test
  void entriesWithoutClassesAreShipped(@TempDir Path directory) throws IOException {
    LocalBuild build =
        buildOf(
            folder(directory, "application.conf=shop.vat=19"),
            folder(directory, "logback.xml=1"),
            jar(directory, "META-INF/native/libepoll.so=1"),
            jar(directory, "ch/qos/logback/core/Appender.class=1"));

    assertThat(build.files()).hasSize(4);
  }

  @Test
  void settingsOfTheApplicationAreComparedButNotThoseOfTheRuntime(@TempDir Path directory)
      throws IOException {
    BuildDigest worker = buildOf(jar(directory, "application.conf=shop.vat=19")).digest();
    Path otherPort = folder(directory, "application.conf=shop.vat=19\r\ncusinart.node.port=1");
    Path otherRate = folder(directory, "application.conf=shop.vat=7");

    assertThat(buildOf(otherPort).digest().isContainedIn(worker)).isTrue();
    assertThat(buildOf(otherRate).digest().isContainedIn(worker)).isFalse();
  }

  @Test
  void privateKeysAreNotShipped(@TempDir Path directory) throws IOException {
    String certificate = "ca/authority.pem=-----BEGIN CERTIFICATE-----";
    Path withKey =
        folder(
            directory,
            certificate,
            "ca/key.pem=-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----");

    assertThat(buildOf(withKey).files().getFirst().hash())
        .isEqualTo(buildOf(folder(directory, certificate)).files().getFirst().hash());
  }

  @Test
  void invitationsAndProfilesAreNotShipped(@TempDir Path directory) throws IOException {
    Path withSecrets =
        folder(
            directory,
            "app/A.class=1",
            "eve.txt=-----BEGIN CUSINART INVITATION-----\nAAAA\n-----END CUSINART INVITATION-----",
            "shop/profile.json={}",
            "shop/tls/key.pem=key",
            "shop/cluster.toml=password");

    assertThat(buildOf(withSecrets).files().getFirst().hash())
        .isEqualTo(buildOf(folder(directory, "app/A.class=1")).files().getFirst().hash());
  }

  @Test
  void workerDoesNotTakeARecompiledFolderForItsOwnClasses(@TempDir Path directory)
      throws IOException {
    Path shared = folder(directory, "app/A.class=1");
    try (var loader =
        new BuildClassLoader(List.of(shared), ClassLoader.getSystemClassLoader(), Set.of())) {
      var worker = new LocalBuild(ClassPath.of(loader, "host"), 1_000, false);
      Files.writeString(shared.resolve("app/A.class"), "22");
      LocalBuild program = buildOf(shared);

      worker.checkFolders();

      assertThat(program.stamp()).isNotEqualTo(worker.stamp());
      assertThat(program.digest().findDifferentPackage(worker.digest())).contains("app.*");
    }
  }
}
