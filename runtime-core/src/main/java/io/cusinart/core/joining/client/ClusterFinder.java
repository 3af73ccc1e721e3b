package io.cusinart.core.joining.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which cluster a command or program uses, in the order that {@code docs/commands.md}
 * lists. It has no side effects, and asks its components only for what a decision needs, so that a
 * damaged profile affects only those who would use it. Immutable.
 *
 * @param local the default directory of {@code up} in the working directory
 * @param profileNamed whether the user has chosen a profile by its name
 * @param profile reads the user's profile, as {@link ClusterProfile#ofUser} does
 */
public record ClusterFinder(
    Path local, Ups ups, boolean profileNamed, Supplier<Optional<ClusterProfile>> profile) {

  /** The processes of {@code cusinart up} on this machine. */
  public interface Ups {
    /** Tests if one runs in this directory. */
    boolean runsIn(Path directory);

    /** Tests if one runs in this directory, and its nodes belong to another account. */
    boolean isForeign(Path directory);

    /** Tests if one was killed in this directory. */
    boolean wasKilledIn(Path directory);

    /** Returns the directories of the user's running ones. */
    List<Path> running();
  }

  /** The cluster to use. */
  public sealed interface Choice {}

  /** The cluster of the node at an address. */
  public record Address(String value) implements Choice {}

  /** The cluster of a profile. */
  public record Profile(ClusterProfile value) implements Choice {}

  /**
   * The cluster of the {@code up} in a directory.
   *
   * @param isFallback whether no cluster was found; the directory's files may show the reason
   */
  public record Up(Path directory, boolean isFallback) implements Choice {}

  /**
   * The default address of a service's server.
   *
   * @param listens tests if an address accepts connections
   * @param isForeign tests if another account listens at an address
   */
  public record Preset(String address, Predicate<String> listens, Predicate<String> isForeign) {

    /** Creates the preset at an address of this machine. */
    public Preset(String address, Predicate<String> listens) {
      this(address, listens, each -> AllowedAccounts.isAnyForeign(List.of(each)));
    }
  }

  /** Returns the finder of the current user and working directory. */
  public static ClusterFinder ofUser() {
    return UpClusters.ofUser().finderIn(Path.of(""));
  }

  /**
   * Returns the cluster for the options {@code --at} and {@code --dir}.
   *
   * @throws RuntimeFailure.Invalid as {@link #findProfile} and {@link #findUp} do
   */
  public Choice find(@Nullable String at, @Nullable Path directory, @Nullable Preset preset) {
    if (at != null) {
      return new Address(at);
    }
    if (directory != null) {
      return findUp(directory);
    }
    if (!profileNamed && runsHere()) {
      return new Up(local, false);
    }
    if (preset != null && uses(preset)) {
      return new Address(preset.address());
    }
    return findProfile().<Choice>map(Profile::new).orElseGet(() -> findUp(null));
  }

  /** Like {@link #find}, but a node's console in the default directory counts as an {@code up}. */
  public Choice findConsole(
      @Nullable String at, @Nullable Path directory, Predicate<Path> hasConsole) {
    boolean isLocal =
        directory == null && !profileNamed && hasConsole.test(local) && !ups.isForeign(local);
    return find(at, isLocal ? local : directory, null);
  }

  private boolean runsHere() {
    return ups.runsIn(local) && !ups.isForeign(local);
  }

  private boolean uses(Preset preset) {
    if (profileNamed || preset.isForeign().test(preset.address())) {
      return false;
    }
    boolean hasAlternative =
        !ups.running().isEmpty() || findProfile().isPresent() || ups.wasKilledIn(local);
    return !hasAlternative || preset.listens().test(preset.address());
  }

  /**
   * Returns the user's profile, if commands without options use it.
   *
   * @throws RuntimeFailure.Invalid if the profile is damaged, or named but missing
   */
  public Optional<ClusterProfile> findProfile() {
    if (profileNamed) {
      return profile.get();
    }
    return runsHere()
        ? Optional.empty()
        : profile.get().filter(each -> !each.stopped() || ups.running().isEmpty());
  }

  /**
   * Returns the {@code up} for the option {@code --dir}, regardless of profiles.
   *
   * @throws RuntimeFailure.Invalid if there are several to choose from, or only that of another
   *     account
   */
  public Up findUp(@Nullable Path directory) {
    if (directory != null) {
      return new Up(directory, false);
    }
    List<Path> running = runsHere() ? List.of(local) : ups.running();
    if (running.size() > 1) {
      throw new RuntimeFailure.Invalid(
          "several clusters of `cusinart up` run on this machine, in %s; pass one as --dir, or give the HOST:PORT of a node"
              .formatted(running));
    }
    if (running.isEmpty() && ups.isForeign(local)) {
      throw new RuntimeFailure.Invalid(
          "the cluster in %s belongs to another account; start your own in another directory, or choose this one with --dir"
              .formatted(local));
    }
    return running.isEmpty() ? new Up(local, true) : new Up(running.getFirst(), false);
  }
}
