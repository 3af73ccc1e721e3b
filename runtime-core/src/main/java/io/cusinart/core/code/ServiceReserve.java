package io.cusinart.core.code;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.storage.datadir.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The disk space that the files of programs leave for the data of services. Thread-safe.
 *
 * @param serviceBytes the free bytes below which any configured service refuses writes
 * @param bytesInUse the same for the services that have data on the node, by the size of the disk;
 *     0 if there are none. May block briefly
 */
public record ServiceReserve(long serviceBytes, LongUnaryOperator bytesInUse) {

  /** The reserve of a node that runs all services with their default settings. */
  public static final ServiceReserve DEFAULT = new ServiceReserve(256L << 20);

  private static final String SETTING = "min-free-space";

  /** Lets services write more data after programs have taken all that they may. */
  private static final long MAX_MARGIN_BYTES = 64L << 20;

  private static final long MIN_BYTES = 16L << 20;

  /** Small enough that callers can add the sizes of files to it. */
  private static final DiskSpace UNLIMITED = new DiskSpace(1L << 60, 1L << 60, 1L << 60);

  /** Creates the reserve of a node whose services need these free bytes. */
  public ServiceReserve(long serviceBytes) {
    this(serviceBytes, _ -> serviceBytes);
  }

  /**
   * Returns the reserve of a node, which grows when a further service stores data in its directory.
   */
  public static ServiceReserve from(Config config, Optional<Path> data) {
    long largest =
        config.getObject("cusinart").keySet().stream()
            .flatMap(section -> findSetting(config, section).stream())
            .max(Long::compare)
            .orElse(DEFAULT.serviceBytes);
    return new ServiceReserve(
        largest,
        diskBytes ->
            data.map(DataDirectory::listUsedParts).orElse(List.of()).stream()
                .mapToLong(part -> bytesOf(config, part.replace("-snapshots", ""), diskBytes))
                .max()
                .orElse(0));
  }

  private static Optional<Long> findSetting(Config config, String section) {
    return Optional.of(ConfigUtil.joinPath("cusinart", section, SETTING))
        .filter(config::hasPath)
        .map(config::getBytes);
  }

  /**
   * Without a setting, the file store and the shards derive their reserves from the disk's size.
   */
  private static long bytesOf(Config config, String service, long diskBytes) {
    return findSetting(config, service)
        .or(() -> findSetting(config, service + "-service"))
        .filter(bytes -> bytes > 0)
        .orElse(
            service.equals("files")
                ? Math.clamp(diskBytes / 20, 32L << 20, 256L << 20)
                : Math.clamp(diskBytes / 32, 32L << 20, 128L << 20));
  }

  /** Returns the bytes that stay free on a disk of this size. May block briefly. */
  public long bytesOn(long diskBytes) {
    long needed = Math.min(serviceBytes, bytesInUse.applyAsLong(diskBytes));
    // Services cannot use a disk that is smaller than their reserve, but programs can.
    return needed == 0 || diskBytes <= serviceBytes
        ? MIN_BYTES
        : needed + Math.min(MAX_MARGIN_BYTES, (diskBytes - needed) / 4);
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
