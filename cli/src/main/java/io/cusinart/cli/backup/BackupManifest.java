package io.cusinart.cli.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The description of a complete backup. Immutable.
 *
 * @param id the time of its start and a random number, with which the names of its files begin
 * @param stores the stores that have a file, in the order of their constants
 * @param empty true if none of them had any data
 */
record BackupManifest(String id, List<Store> stores, boolean empty) {

  static final String ID_PATTERN = "\\d{8}T\\d{6}Z-\\p{XDigit}{8}";

  BackupManifest {
    if (!id.matches(ID_PATTERN) || stores.isEmpty()) {
      throw new IllegalArgumentException("the id or the stores are missing");
    }
    stores = stores.stream().sorted().distinct().toList();
  }

  static String idOf(Instant start, int random) {
    String time = start.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    return String.format(Locale.ROOT, "%s-%08x", time, random);
  }

  /**
   * Returns why a later backup must not replace this one. Its cluster is then probably a new one,
   * which still needs this backup.
   */
  Optional<String> findLossIfReplacedBy(BackupManifest later) {
    return stores.stream()
        .filter(each -> !later.stores.contains(each))
        .findFirst()
        .map(each -> "does not run the service " + each)
        .or(() -> later.empty && !empty ? Optional.of("has no data") : Optional.empty());
  }
}
