package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.StoreMemory;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The text of {@code INFO}, with the lines that tools for Redis read. Stateless. */
final class ServerReport {

  private ServerReport() {}

  /**
   * Returns the sections that are wanted.
   *
   * @param wanted name of a section in lower case, or {@code all}
   * @param keyspace lines of the section about keys
   * @param memory lines of the section about memory
   */
  static String of(CommandContext context, String wanted, String keyspace, String memory) {
    var sections = new LinkedHashMap<String, String>();
    ServerFigures figures = context.figures();
    sections.put(
        "Server",
        lines(
            "redis_version",
            ServerCommands.REDIS_VERSION,
            "redis_mode",
            "standalone",
            "process_id",
            ProcessHandle.current().pid(),
            "tcp_port",
            figures.port(),
            "uptime_in_seconds",
            figures.uptimeSeconds(),
            "uptime_in_days",
            figures.uptimeSeconds() / 86_400));
    sections.put(
        "Clients",
        lines(
            "connected_clients", figures.connections(),
            "maxclients", context.settings().maxConnections(),
            "blocked_clients", 0));
    sections.put("Memory", memory);
    sections.put("Persistence", lines("loading", 0, "aof_enabled", figures.durable() ? 1 : 0));
    sections.put(
        "Stats",
        lines(
            "total_connections_received",
            figures.acceptedConnections(),
            "total_commands_processed",
            figures.commands()));
    sections.put("Replication", lines("role", "master", "connected_slaves", 0));
    sections.put("Cluster", lines("cluster_enabled", 0));
    sections.put("Keyspace", keyspace);
    var own = new StringBuilder();
    figures.details().forEach((name, value) -> own.append(lines(name, value)));
    sections.put("Cusinart", own.toString());
    return join(sections, wanted);
  }

  static String memory(StoreMemory usage, long maxBytes) {
    Runtime runtime = Runtime.getRuntime();
    long used = usage.usedBytes();
    return lines(
        "used_memory",
        used,
        "used_memory_human",
        String.format(Locale.ROOT, "%.2fM", used / 1_048_576.0),
        "maxmemory",
        maxBytes,
        "maxmemory_policy",
        "noeviction",
        "shard_maxmemory",
        maxBytes / usage.shardBytes().size(),
        "fullest_shard",
        usage.fullestShard(),
        "fullest_shard_used_memory",
        usage.shardBytes().get(usage.fullestShard()),
        "heap_used",
        runtime.totalMemory() - runtime.freeMemory(),
        "heap_max",
        runtime.maxMemory());
  }

  private static String join(Map<String, String> sections, String wanted) {
    var text = new StringBuilder();
    sections.forEach((name, lines) -> {
      if (wanted.equals("all") || wanted.equals(name.toLowerCase(Locale.ROOT))) {
        text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(name).append("\r\n");
        text.append(lines);
      }
    });
    return text.toString();
  }

  /** Returns lines made of names and values in turns. */
  private static String lines(Object... namesAndValues) {
    var text = new StringBuilder();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      text.append(namesAndValues[i]).append(':').append(namesAndValues[i + 1]).append("\r\n");
    }
    return text.toString();
  }
}
