package io.cusinart.core.internal.code;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.cusinart.core.datadir.DiskSpace;
import java.nio.file.Path;

/**
 * The disk space that the files of programs leave for the data of services. Immutable.
 *
 * @param serviceBytes the free bytes below which a service refuses writes
 */
public record ServiceReserve(long serviceBytes) {

  /** The reserve of a node whose services have their default settings. */
  public static final ServiceReserve DEFAULT = new ServiceReserve(256L << 20);

  private static final String SETTING = "min-free-space";

  /** Lets services write more data after programs have taken all that they may. */
  private static final long MAX_MARGIN_BYTES = 64L << 20;

  private static final long SMALL_DISK_BYTES = 16L << 20;

  /** Small enough that callers can add the sizes of files to it. */
  private static final DiskSpace UNLIMITED = new DiskSpace(1L << 60, 1L << 60, 1L << 60);

  /** Returns the reserve for the largest {@code min-free-space} of any service in the settings. */
  public static ServiceReserve from(Config config) {
    return config.getObject("cusinart").keySet().stream()
        .map(section -> ConfigUtil.joinPath("cusinart", section, SETTING))
        .filter(config::hasPath)
        .map(config::getBytes)
        .max(Long::compare)
        .map(ServiceReserve::new)
        .orElse(DEFAULT);
  }

  /** Returns the bytes that stay free on a disk of this size. */
  public long bytesOn(long diskBytes) {
    // Services cannot use a disk that is smaller than their reserve, but programs can.
    return diskBytes <= serviceBytes
        ? SMALL_DISK_BYTES
        : serviceBytes + Math.min(MAX_MARGIN_BYTES, (diskBytes - serviceBytes) / 4);
  }

  /** Returns the free bytes beyond the reserve, which are negative if it is in use. */
  public long roomOn(DiskSpace disk) {
    return disk.usable() - bytesOn(disk.total());
  }

  /** Returns the space of a path's disk; unlimited if the system does not report it. */
  public static DiskSpace spaceAt(Path path) {
    return DiskSpace.at(path).orElse(UNLIMITED);
  }
}
