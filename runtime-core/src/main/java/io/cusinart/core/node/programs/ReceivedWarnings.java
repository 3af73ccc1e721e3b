package io.cusinart.core.node.programs;

import io.cusinart.core.services.PeerId;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the first warning of each kind that any worker has about this program. Thread-safe. */
final class ReceivedWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(ReceivedWarnings.class);
  private static final int MAX_KINDS = 100;

  private final Set<String> kinds = new HashSet<>();

  synchronized void log(PeerId worker, ProgramMessage.Warning warning) {
    if (kinds.size() < MAX_KINDS && kinds.add(warning.kind())) {
      LOG.warn("{} (seen on [{}])", warning.text(), worker.id());
    }
  }
}
