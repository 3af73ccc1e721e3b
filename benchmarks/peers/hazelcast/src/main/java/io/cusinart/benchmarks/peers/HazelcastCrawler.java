package io.cusinart.benchmarks.peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.cusinart.benchmarks.harness.CrawlerClient;
import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** The crawler on Hazelcast's default executor and a default map. Not thread-safe. */
public final class HazelcastCrawler implements CrawlerClient {

  private final HazelcastInstance client;

  private HazelcastCrawler(HazelcastInstance client) {
    this.client = client;
  }

  /** Takes the port of the benchmark and the address of a member. */
  public static void main(String[] args) throws IOException {
    var config = new ClientConfig().setClusterName("peers");
    config.getNetworkConfig().addAddress(args[1]).getAutoDetectionConfig().setEnabled(false);
    HazelcastInstance client = HazelcastClient.newHazelcastClient(config);
    try {
      new HazelcastCrawler(client).serveTurns(Integer.parseInt(args[0]));
    } finally {
      client.shutdown();
    }
  }

  @Override
  public List<List<String>> visitAll(Set<String> urls, int pages, String set) {
    var executor = client.getExecutorService("crawler");
    // The owner of a URL adds it without a remote call.
    List<Future<List<String>>> visits =
        urls.stream()
            .map(url -> executor.submitToKeyOwner(new Visit(url, pages, set), url))
            .toList();
    var links = new ArrayList<List<String>>();
    try {
      for (Future<List<String>> visit : visits) {
        links.add(visit.get());
      }
    } catch (InterruptedException | ExecutionException failed) {
      throw new MeasurementFailure("a visit has failed: " + failed);
    }
    return links;
  }

  @Override
  public int deleteSet(String set) {
    IMap<String, Boolean> visited = client.getMap(set);
    int size = visited.size();
    visited.destroy();
    return size;
  }

  private record Visit(String url, int pages, String set)
      implements Callable<List<String>>, Serializable {

    @Override
    public List<String> call() {
      IMap<String, Boolean> visited =
          Hazelcast.getAllHazelcastInstances().iterator().next().getMap(set);
      visited.set(url, true);
      // Hazelcast has a serializer of its own for an ArrayList.
      return new ArrayList<>(
          CrawlerClient.links(url, pages).filter(link -> !visited.containsKey(link)).toList());
    }
  }
}
