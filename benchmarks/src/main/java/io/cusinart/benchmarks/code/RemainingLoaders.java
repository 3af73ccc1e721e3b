package io.cusinart.benchmarks.code;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.node.programs.WorkerSupport;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import javax.management.JMException;
import javax.management.ObjectName;

/** Unloads the idle builds of a worker, and reports what remains after a garbage collection. */
record RemainingLoaders() implements DistributedComputation<Integer, RemainingLoaders.Count> {

  /** The number of class loaders of shipped builds in a worker's heap, and its metaspace. */
  record Count(long loaders, long metaspaceBytes) {}

  @Override
  public Count execute(Integer unused, TaskContext task) throws JMException {
    var _ = task.service(WorkerSupport.class).builds().unloadIdle(Duration.ZERO);
    // The histogram counts live objects, for which it runs a full collection.
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
    long loaders =
        histogram
            .toString()
            .lines()
            .filter(line ->
                line.endsWith(BuildClassLoader.class.getPackageName() + ".ShippedClassLoader"))
            .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[1]))
            .sum();
    long metaspace =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getName().equals("Metaspace"))
            .map(MemoryPoolMXBean::getUsage)
            .mapToLong(usage -> usage.getUsed())
            .sum();
    return new Count(loaders, metaspace);
  }
}
