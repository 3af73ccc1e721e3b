package io.cusinart.cli.hosts;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.cusinart.api.internal.ControlCharacters;

/**
 * The places of the nodes' directories and of their Java. An empty value is not set. Immutable.
 *
 * @param directory the value of {@code --dir}, a path on the hosts
 * @param javaHome the value of {@code --java-home}, a path on the hosts
 * @param javaArchive the value of {@code --java}, an absolute path on this machine
 */
record HostPaths(
    @JsonSetter(nulls = Nulls.AS_EMPTY) String directory,
    @JsonSetter(nulls = Nulls.AS_EMPTY) String javaHome,
    @JsonSetter(nulls = Nulls.AS_EMPTY) String javaArchive) {

  static final HostPaths NONE = new HostPaths("", "", "");

  HostPaths {
    requireUsable("--dir", directory);
    requireUsable("--java-home", javaHome);
  }

  /** A colon would split a class path, and the hosts report paths in lines. */
  private static void requireUsable(String option, String path) {
    if (!path.matches("[^:\\p{Cc}]*") || !path.equals(path.strip())) {
      throw new IllegalArgumentException(
          "%s must be a path without colons, control characters and surrounding spaces, but is [%s]"
              .formatted(option, ControlCharacters.mask(path)));
    }
  }

  /** Returns these paths, with those of an earlier command in place of the empty ones. */
  HostPaths orElse(HostPaths earlier) {
    return new HostPaths(
        directory.isEmpty() ? earlier.directory : directory,
        javaHome.isEmpty() ? earlier.javaHome : javaHome,
        javaArchive.isEmpty() ? earlier.javaArchive : javaArchive);
  }
}
