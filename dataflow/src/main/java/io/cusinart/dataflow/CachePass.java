package io.cusinart.dataflow;

import io.cusinart.api.JobOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * One run of a stage that reads a cache and returns a result for each partition. From the second
 * run on, it measures the stage, and from the third on it uses {@link CachePacks}. Immutable.
 *
 * @param <R> type of a partition's result
 */
record CachePass<R>(
    DatasetContext context, StoredPartitions cache, Stage<R> stage, JobOptions job) {

  /** Returns the results in order. Blocks. */
  List<R> collect(List<Partition> partitions) {
    String name = stage.computationName();
    Optional<Duration> time = context.cachePacks().timeOf(name);
    if (time.isEmpty() || job.progressBar() || !context.mayPack()) {
      context.cachePacks().recordTime(name, CachePacks.TARGET_TIME);
      return computeEach(partitions);
    }
    // To wait for the sizes of a cache that is still being computed delays only a quick stage.
    List<Partition> tasks =
        time.filter(each -> each.compareTo(CachePacks.TARGET_TIME) < 0)
            .flatMap(_ -> cache.awaitSizes())
            .flatMap(sizes -> CachePacks.layoutOf(sizes, time.get()))
            .map(layout -> Pack.group(partitions, layout))
            .orElse(partitions);
    List<PackedStage.Results<R>> packed =
        context.engine().mapAll(new PackedStage<>(stage), tasks, job);
    long nanos = packed.stream().mapToLong(PackedStage.Results::nanos).sum();
    int computed = packed.stream().mapToInt(each -> each.values().size()).sum();
    context.cachePacks().recordTime(name, Duration.ofNanos(nanos / computed));
    return complete(tasks, packed);
  }

  /** Computes the partitions that the packs have left, and returns all results. */
  private List<R> complete(List<Partition> tasks, List<PackedStage.Results<R>> packed) {
    var left = new ArrayList<Partition>();
    for (int i = 0; i < tasks.size(); i++) {
      List<Partition> own = Pack.partitionsOf(tasks.get(i));
      left.addAll(own.subList(packed.get(i).values().size(), own.size()));
    }
    Iterator<R> later = (left.isEmpty() ? List.<R>of() : computeEach(left)).iterator();
    var results = new ArrayList<R>();
    for (int i = 0; i < tasks.size(); i++) {
      List<R> values = packed.get(i).values();
      results.addAll(values);
      for (int done = values.size(); done < Pack.partitionsOf(tasks.get(i)).size(); done++) {
        results.add(later.next());
      }
    }
    return Collections.unmodifiableList(results);
  }

  private List<R> computeEach(List<Partition> partitions) {
    return context.engine().mapAll(context.computationOf(stage), partitions, job);
  }
}
