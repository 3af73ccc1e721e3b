package io.cusinart.cli.admin;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.sharding.replication.ShardStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The shards of a cluster, merged from the reports of its nodes. Of each shard, the report of the
 * latest term counts, and within a term that of the leader. Not thread-safe.
 */
public final class ShardList {

  /** Name under which a node tells about its shards; another space adds its own name. */
  private static final Pattern SERVICE = Pattern.compile("shards(-.*)?");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_SUMMARY_NOTES = 4;

  private record ShardId(String space, String store, int shard) {}

  /** One shard as a node has described it, with the address and service of that node. */
  record Report(String node, String address, String service, ShardStatus shard) {

    boolean isOfLeader() {
      return shard.leader().equals(node);
    }

    String space() {
      return shard.space();
    }

    String store() {
      return shard.store();
    }
  }

  private final List<Report> reports = new ArrayList<>();
  private final List<String> silentNodes = new ArrayList<>();

  /** Asks all workers that are up, because the leader of a shard knows most about it. Blocks. */
  static ShardList collect(Endpoint endpoint, Status status, PrintWriter err) {
    var shards = new ShardList();
    for (NodeLine each : status.nodes()) {
      NodeInfo node = each.node();
      if (node.worker() && node.state() == NodeState.UP) {
        try {
          endpoint.askAt(node.address(), client -> shards.ask(node, client));
        } catch (RuntimeFailure failure) {
          shards.silentNodes.add(node.id().value());
          err.printf("the shards of %s are not known: %s%n", node.id(), failure.getMessage());
        }
      }
    }
    return shards;
  }

  private ShardList ask(NodeInfo node, OperatorClient client) {
    for (String service : servicesOf(client)) {
      String reply = client.query(service, "list", "{}", TIMEOUT);
      for (ShardStatus each : parse(reply, ShardStatus.Listing.class).shards()) {
        add(new Report(node.id().value(), node.address(), service, each));
      }
    }
    return this;
  }

  /** Returns the services under which a node reports its shards. Blocks. */
  static List<String> servicesOf(OperatorClient client) {
    return Stream.of(parse(client.services(), String[].class))
        .filter(SERVICE.asMatchPredicate())
        .toList();
  }

  /** Reads a node's reply, without the fields that only later versions know. */
  public static <T> T parse(String reply, Class<T> type) {
    return CommandJson.readReply(reply, type);
  }

  void add(Report report) {
    reports.add(report);
  }

  /** Returns the spaces of which nodes hold different stores, which must not be merged. */
  private Set<String> splitSpaces() {
    var stores = new HashMap<String, Set<String>>();
    reports.stream()
        .filter(each -> !each.store().isEmpty())
        .forEach(
            each -> stores.computeIfAbsent(each.space(), _ -> new HashSet<>()).add(each.store()));
    stores.values().removeIf(each -> each.size() < 2);
    return stores.keySet();
  }

  private Collection<List<Report>> reportsByShard() {
    Set<String> split = splitSpaces();
    var byShard =
        new TreeMap<ShardId, List<Report>>(
            Comparator.comparing(ShardId::space)
                .thenComparing(ShardId::store)
                .thenComparingInt(ShardId::shard));
    for (Report each : reports) {
      String store = split.contains(each.space()) ? each.store() : "";
      var id = new ShardId(each.space(), store, each.shard.shard());
      byShard.computeIfAbsent(id, _ -> new ArrayList<>()).add(each);
    }
    return byShard.values();
  }

  /** Returns the shards by the name of their space, as SPACE/STORE if it has several stores. */
  Map<String, List<ShardStatus>> byStore() {
    Set<String> split = splitSpaces();
    var stores = new TreeMap<String, List<ShardStatus>>();
    for (ShardStatus each : all()) {
      String space = each.space();
      String name = split.contains(space) ? space + "/" + each.store() : space;
      stores.computeIfAbsent(name, _ -> new ArrayList<>()).add(each);
    }
    return stores;
  }

  /** Returns a space in which a node has replicas that it has not reported, as during its start. */
  Optional<String> findUnopenedSpace(String node) {
    Set<String> opened =
        reports.stream()
            .filter(each -> each.node().equals(node))
            .map(Report::space)
            .collect(Collectors.toSet());
    return all().stream()
        .filter(each -> each.replicas().stream().anyMatch(replica -> replica.node().equals(node)))
        .map(each -> each.space())
        .filter(each -> !opened.contains(each))
        .findFirst();
  }

  /** Returns the reports of all nodes about all shards. */
  List<Report> reports() {
    return List.copyOf(reports);
  }

  /** Returns the workers that are up but have not replied. */
  List<String> silentNodes() {
    return List.copyOf(silentNodes);
  }

  /** Returns the shards in the order of their spaces and numbers. */
  Collection<ShardStatus> all() {
    Comparator<Report> order =
        Comparator.comparingLong((Report each) -> each.shard.term())
            .thenComparing(Report::isOfLeader);
    return reportsByShard().stream().map(each -> Collections.max(each, order).shard).toList();
  }

  /** Returns the most up-to-date replica of each shard that has no majority. */
  List<Report> survivors() {
    Comparator<Report> order = Comparator.comparing(each -> each.shard.last());
    return reportsByShard().stream()
        .filter(each -> each.stream().noneMatch(Report::isOfLeader))
        .map(each -> Collections.max(each, order))
        .filter(each -> each.shard.lost())
        .toList();
  }

  /** Returns a few lines for each space: its leaders, replicas and lag, and what moves. */
  List<String> summary() {
    var lines = new ArrayList<String>();
    byStore()
        .forEach((space, shards) -> {
          lines.add(summarize(space, shards));
          groupBy(ShardStatus::note, shards).entrySet().stream()
              .limit(MAX_SUMMARY_NOTES)
              .forEach(each ->
                  lines.add("  shard %s: %s".formatted(numbersOf(each.getValue()), each.getKey())));
        });
    return lines;
  }

  private static String summarize(String space, List<ShardStatus> shards) {
    List<ShardStatus.Replica> replicas =
        shards.stream().flatMap(each -> each.replicas().stream()).toList();
    Map<String, List<ShardStatus>> led = groupBy(ShardStatus::leader, shards);
    var nodes = new StringJoiner(", ");
    groupBy(ShardStatus.Replica::node, replicas)
        .forEach((node, held) ->
            nodes.add(
                node
                    + " leads "
                    + led.getOrDefault(node, List.of()).size()
                    + " of its "
                    + held.size()));
    long complete = shards.stream().filter(ShardStatus::healthy).count();
    long lag = replicas.stream().mapToLong(ShardStatus.Replica::lag).reduce(0, Math::max);
    return String.format(
        Locale.ROOT,
        "shards of %s: %d of %d complete, largest lag %d; %s",
        space,
        complete,
        shards.size(),
        lag,
        nodes);
  }

  private static String numbersOf(List<ShardStatus> shards) {
    return shards.stream()
        .map(each -> Integer.toString(each.shard()))
        .collect(Collectors.joining(", "));
  }

  /** Groups objects by a field, without those in which it is empty. */
  private static <T> Map<String, List<T>> groupBy(
      Function<T, String> field, Collection<T> objects) {
    return objects.stream()
        .filter(each -> !field.apply(each).isEmpty())
        .collect(Collectors.groupingBy(field, TreeMap::new, Collectors.toList()));
  }

  /** Returns the shards as a JSON array. */
  String toJson() {
    return CommandJson.write(all());
  }
}
