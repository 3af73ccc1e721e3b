package io.cusinart.core.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;

/**
 * Settings for forming, joining and leaving a cluster. Immutable.
 *
 * @param formAfter how long the first seed waits for seeds that do not answer, before it forms a
 *     cluster without them
 * @param comeBack whether a node rejoins after the cluster has removed it
 * @param size the number of workers in the complete cluster; 0 if unknown
 * @param leaveOnExit whether the node is closed when its JVM is stopped
 * @param removeAfter the silence after which a member is removed
 * @param bind the address on which the node listens for other members; empty for its host
 * @param allowedAccounts the other accounts of this machine that may use ports without
 *     authentication, as names or user IDs
 */
public record ClusterSettings(
    Duration formAfter,
    boolean comeBack,
    int size,
    boolean leaveOnExit,
    Duration removeAfter,
    String bind,
    List<String> allowedAccounts) {
  private static final Duration DEFAULT_REMOVE_AFTER = Duration.ofSeconds(20);
  private static final Duration MAX_REMOVE_AFTER = Duration.ofHours(1);

  private static final int MAX_SIZE = 10_000;

  private static final Duration MAX_FORM_AFTER = Duration.ofMinutes(1);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public ClusterSettings {
    SettingValidation.positiveUpTo("cusinart.cluster.form-after", formAfter, MAX_FORM_AFTER);
    SettingValidation.between("cusinart.cluster.size", size, 0, MAX_SIZE);
    SettingValidation.positiveUpTo("cusinart.cluster.remove-after", removeAfter, MAX_REMOVE_AFTER);
    bind = HostName.normalize(bind);
    allowedAccounts = List.copyOf(allowedAccounts);
  }

  /** Creates the settings of a node that listens on the address at which it is reached. */
  public ClusterSettings(
      Duration formAfter, boolean comeBack, int size, boolean leaveOnExit, Duration removeAfter) {
    this(formAfter, comeBack, size, leaveOnExit, removeAfter, "", List.of());
  }

  /** Creates settings with which a silent member is removed after 20 s. */
  public ClusterSettings(Duration formAfter, boolean comeBack, int size, boolean leaveOnExit) {
    this(formAfter, comeBack, size, leaveOnExit, DEFAULT_REMOVE_AFTER);
  }

  /** Creates settings with {@code leaveOnExit}. */
  public ClusterSettings(Duration formAfter, boolean comeBack, int size) {
    this(formAfter, comeBack, size, true);
  }

  static ClusterSettings from(Config config) {
    return new ClusterSettings(
        config.getDuration("form-after"),
        config.getBoolean("come-back"),
        config.getInt("size"),
        config.getBoolean("leave-on-exit"),
        config.getDuration("remove-after"));
  }

  /**
   * Returns a copy. If {@code newComeBack} is true, the node rejoins after the cluster has removed
   * it.
   */
  public ClusterSettings withComeBack(boolean newComeBack) {
    return new ClusterSettings(
        formAfter, newComeBack, size, leaveOnExit, removeAfter, bind, allowedAccounts);
  }

  ClusterSettings withBind(String newBind) {
    return new ClusterSettings(
        formAfter, comeBack, size, leaveOnExit, removeAfter, newBind, allowedAccounts);
  }

  /** Returns a copy that admits these accounts, in addition to that of the node and root. */
  public ClusterSettings withAllowedAccounts(List<String> newAccounts) {
    return new ClusterSettings(
        formAfter, comeBack, size, leaveOnExit, removeAfter, bind, newAccounts);
  }

  /** Returns a copy with this number of workers. */
  public ClusterSettings withSize(int newSize) {
    return new ClusterSettings(
        formAfter, comeBack, newSize, leaveOnExit, removeAfter, bind, allowedAccounts);
  }

  /**
   * Returns a copy. If {@code newLeaveOnExit} is true, the node is closed when its JVM is stopped.
   */
  public ClusterSettings withLeaveOnExit(boolean newLeaveOnExit) {
    return new ClusterSettings(
        formAfter, comeBack, size, newLeaveOnExit, removeAfter, bind, allowedAccounts);
  }
}
