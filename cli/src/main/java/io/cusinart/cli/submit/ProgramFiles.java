package io.cusinart.cli.submit;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.ProgramLaunch;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.code.PackedBuild;
import io.cusinart.core.code.SecretFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The files that a program needs on a worker. Not thread-safe. */
final class ProgramFiles {

  /** A class folder is packed in memory. */
  private static final long MAX_FOLDER_BYTES = 1 << 30;

  private final Consumer<String> notices;
  private final Map<String, Path> pathsByHash = new HashMap<>();
  private final List<CodeFile> jars = new ArrayList<>();
  private final Map<String, CodeFile> files = new LinkedHashMap<>();
  private final Set<Path> secrets = new TreeSet<>();

  ProgramFiles(Consumer<String> notices) {
    this.notices = notices;
  }

  /** Adds a class path, whose folders are packed into an empty directory. */
  void addClassPath(List<Path> classPath, Path scratch) throws IOException {
    PackedBuild build = PackedBuild.of(classPath, MAX_FOLDER_BYTES, scratch);
    if (!build.secrets().isEmpty()) {
      notices.accept(
          "private keys, invitations, authorities and profiles on the class path are not uploaded: %s; pass those that main needs with --file"
              .formatted(build.secrets()));
    }
    for (Path jar : build.jars()) {
      jars.add(describe(String.valueOf(jar.getFileName()), jar));
    }
  }

  /** Adds the values of {@code --file}, and reports the secrets that were left out. */
  void addFiles(List<Path> given, Path workingDirectory) throws IOException {
    for (Path each : given) {
      addFile(each, workingDirectory);
    }
    given.stream()
        .map(each -> workingDirectory.resolve(each).normalize())
        .filter(Files::isRegularFile)
        .forEach(secrets::remove);
    if (!secrets.isEmpty()) {
      notices.accept(
          "--file leaves out private keys, invitations, authorities, profiles and the data of nodes: %s; if main needs such a file, name it with a --file of its own"
              .formatted(
                  secrets.stream()
                      .map(each ->
                          each.startsWith(workingDirectory) && !each.equals(workingDirectory)
                              ? workingDirectory.relativize(each)
                              : each)
                      .toList()));
    }
  }

  /**
   * Adds a file, or a folder with its contents except for secrets. Below the working directory it
   * keeps its relative path, and otherwise only its name.
   */
  private void addFile(Path given, Path workingDirectory) throws IOException {
    Path source = workingDirectory.resolve(given).normalize();
    boolean inside = source.startsWith(workingDirectory);
    Path base = inside ? workingDirectory : Objects.requireNonNullElse(source.getParent(), source);
    if (!inside || given.isAbsolute()) {
      notices.accept(
          "main finds %s as %s in its working directory".formatted(given, base.relativize(source)));
    }
    try (Stream<Path> found = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
      var search = new SecretFiles(source);
      var all = new ArrayList<Path>();
      Iterator<Path> regular = found.filter(Files::isRegularFile).iterator();
      while (regular.hasNext() && all.size() <= ProgramLaunch.MAX_FILES) {
        Path each = regular.next();
        Optional<Path> secret = each.equals(source) ? Optional.empty() : search.find(each);
        secret.ifPresentOrElse(secrets::add, () -> all.add(each));
      }
      if (all.size() > ProgramLaunch.MAX_FILES) {
        throw new IllegalArgumentException(
            "--file %s has more than %s files; pack them into an archive"
                .formatted(given, ProgramLaunch.MAX_FILES));
      }
      for (Path each : all) {
        add(describe(base.relativize(each).toString(), each));
      }
    }
  }

  private void add(CodeFile file) {
    CodeFile other = files.put(file.name(), file);
    if (other != null && !other.equals(file)) {
      throw new IllegalArgumentException(
          "--file names two different files that would both be %s; rename one"
              .formatted(file.name()));
    }
  }

  private CodeFile describe(String name, Path path) throws IOException {
    var file = new CodeFile(name, CodeFile.hashOf(path), Files.size(path));
    pathsByHash.put(file.hash(), path);
    return file;
  }

  List<CodeFile> jars() {
    return List.copyOf(jars);
  }

  List<CodeFile> files() {
    return List.copyOf(files.values());
  }

  /** Returns one jar or file for each of these hashes. */
  List<CodeFile> withHashes(Set<String> hashes) {
    var left = new HashSet<>(hashes);
    return Stream.concat(jars.stream(), files.values().stream())
        .filter(file -> left.remove(file.hash()))
        .toList();
  }

  /** Reads a part of a jar or file. */
  ByteBuffer read(CodeFile file, long offset, int length) throws IOException {
    Path path = requireNonNull(pathsByHash.get(file.hash()));
    try (InputStream in = Files.newInputStream(path)) {
      long _ = in.skip(offset);
      byte[] bytes = in.readNBytes(length);
      if (bytes.length < length) {
        throw new RuntimeFailure.Invalid(
            path + " has changed during the upload; submit the program again");
      }
      return ByteBuffer.wrap(bytes);
    }
  }
}
