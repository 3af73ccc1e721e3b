package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryQuery.CountLeased;
import io.cusinart.files.internal.directory.DirectoryReply.HeldBytes;
import io.cusinart.files.internal.directory.DirectoryReply.Leased;
import io.cusinart.files.internal.directory.RefusedException;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The space that deleted and replaced data takes until its lease has ended. Immutable.
 *
 * @param bytesByNode has only nodes that hold such data
 */
public record LeasedSpace(Map<String, Long> bytesByNode) {

  /** No such data, or no knowledge of it. */
  public static final LeasedSpace NONE = new LeasedSpace(Map.of());

  /** Asks the directory. Returns {@link #NONE} if it is unavailable. */
  public static LeasedSpace read(DirectoryClient directory) {
    try {
      return new LeasedSpace(
          directory.queryAll(new CountLeased(), Leased.class).stream()
              .flatMap(each -> each.nodes().stream())
              .collect(Collectors.toUnmodifiableMap(HeldBytes::node, HeldBytes::bytes, Long::sum)));
    } catch (RefusedException | RuntimeFailure.Unavailable _) {
      return NONE;
    }
  }

  /** Returns the bytes on one node. */
  public long bytesOn(String node) {
    return bytesByNode.getOrDefault(node, 0L);
  }

  /**
   * Returns the advice for a full disk.
   *
   * @param leasedBytes the bytes on that disk that await the end of their lease
   * @param remedy the alternative to deleting objects, such as "add a node"
   */
  public static String adviseOnFullDisk(long leasedBytes, String remedy) {
    String advice = "delete objects, or " + remedy;
    return leasedBytes >> 20 == 0
        ? advice
        : "%s MiB of deleted or replaced data are freed when their lease ends (files.lease); wait for that, %s"
            .formatted(leasedBytes >> 20, advice);
  }
}
