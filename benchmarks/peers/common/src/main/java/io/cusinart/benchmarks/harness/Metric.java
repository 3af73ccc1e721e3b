package io.cusinart.benchmarks.harness;

/** A measured quantity: a row of the results, with its unit and definition. */
public enum Metric {
  FORMED(
      "members formed",
      "ms",
      "from the start of the first process until the driver sees all members; all are started together"),
  IDLE_CPU(
      "idle: CPU a node",
      "ms/s",
      "user and system time for each member and second, before any task was submitted"),
  IDLE_MEMORY(
      "idle: resident a node",
      "MB",
      "VmRSS of a member at that time, in 10^6 bytes; the mean of all"),
  IDLE_THREADS("idle: threads a node", "", "threads of a member at that time; the mean of all"),
  FIRST_BODIES_RATE(
      "first load: tasks of 1 ms",
      "1/s",
      "the first tasks of the new JVMs, without any warm-up, with 64 in flight"),
  FIRST_BODIES_CPU(
      "  CPU outside task code, each",
      "µs",
      "CPU time of driver and members less that of the tasks' code, for each of those tasks"),
  FIRST_NO_OPS("then no-ops, 64 in flight", "1/s", "the second half of the first load"),
  ONE_P50(
      "no-op, one at a time: p50",
      "µs",
      "one thread of the driver submits a number and waits until a member has returned it"),
  ONE_P99("no-op, one at a time: p99", "µs", "the 99th percentile of the same"),
  RATE_64(
      "no-ops, 64 in flight",
      "1/s",
      "one thread submits tasks, a semaphore limits those in flight; results that came in time count"),
  CPU_64(
      "  CPU of all processes, each",
      "µs",
      "user and system time of driver and members, by /proc/PID/stat, for each of those tasks"),
  RATE_1024("no-ops, 1,024 in flight", "1/s", "the same with 1,024 in flight"),
  CPU_1024("  CPU of all processes, each", "µs", "the same"),
  BIG_RATE(
      "round trips of 1 MiB, 4 in flight",
      "MB/s",
      "random bytes as argument and as result; 10^6 bytes, both directions counted"),
  BODIES_RATE(
      "tasks of 1 ms, 64 in flight",
      "1/s",
      "each task uses 1 ms of CPU time and returns how much it was"),
  BODIES_CPU(
      "  CPU outside task code, each",
      "µs",
      "CPU time of driver and members less that of the tasks' code, for each task"),
  BULK_RATE(
      "bulk form, no-ops",
      "1/s",
      "the system's own form for many inputs, see below; results that came in time count, and each"
          + " number must have exactly one"),
  KILL_DONE(
      "kill -9: last task done",
      "ms",
      "one member is killed while 64 tasks of 1 ms are in flight (a queue of about 32 ms on two cores);"
          + " from then until the last of these tasks has a result. The driver submits tasks that the"
          + " system fails again: immediately, then every 10 ms"),
  KILL_GAP(
      "kill -9: longest gap",
      "ms",
      "the longest time between two results in the second before and the five after the kill"),
  KILL_FAILED("  failed, submitted again", "tasks", "tasks that the system has failed"),
  KILL_DUPLICATES("  answered twice", "tasks", "second results of the same submission"),
  COST_FIRST_CPU(
      "first 100,000 no-ops: CPU time without the compilers",
      "µs",
      "user and system time of driver and members for each task, with 64 in flight, less that of the JIT compilers' threads"),
  COST_FIRST_TOTAL(
      "  with the compilers", "µs", "the same plus the compilers' time, also between the turns"),
  COST_ROUND_TRIP(
      "warm: round trip",
      "µs",
      "the median time of submitting one no-op and waiting with `join()` or `get()`"),
  COST_RATE_64(
      "warm: no-ops, 64 in flight",
      "1/s",
      "one thread submits tasks, whose callbacks release a semaphore; the mean of the turns"),
  COST_RATE_1024("warm: no-ops, 1,024 in flight", "1/s", "the same with 1,024 in flight"),
  COST_COMPILING(
      "warm: the compilers' share of the CPU time",
      "%",
      "more than a few percent means that the warm-up was too short; raise `--seconds`"),
  HERE_1(
      "acknowledged here, one at a time",
      "1/s",
      "a thread on a member increments a counter, waits until this member has acknowledged it, and"
          + " continues; a figure counts only if both other members read the whole sum within 1 s after"
          + " the last increment. The systems do not promise the same here; see their settings"),
  HERE_16("acknowledged here, 16 in flight", "1/s", "the same by 16 threads, with one counter"),
  HERE_64("acknowledged here, 64 in flight", "1/s", "the same by 64 threads"),
  HERE_SEEN(
      "  both others read all after",
      "ms",
      "from the last acknowledgement of a measurement until both other members read the sum, checked"
          + " every millisecond; the maximum of the measurements above"),
  MAJORITY_1(
      "acknowledged by a majority, one at a time",
      "1/s",
      "the same with another counter, acknowledged when two of three members have the increment"),
  MAJORITY_16("acknowledged by a majority, 16 in flight", "1/s", "the same by 16 threads"),
  MAJORITY_64("acknowledged by a majority, 64 in flight", "1/s", "the same by 64 threads"),
  PUT_1(
      "puts with a second copy, one at a time",
      "1/s",
      "a thread on a member puts a random key of a map of 1,000 strings, and waits until two members have the value"),
  PUT_16("puts with a second copy, 16 in flight", "1/s", "the same by 16 threads"),
  PUT_64("puts with a second copy, 64 in flight", "1/s", "the same by 64 threads"),
  COLD_INCREMENT_1(
      "cold: increments, one at a time",
      "1/s",
      "a thread of a thin client increments one counter and waits for the reply; the cold rows are the first load of new JVMs, in this order"),
  COLD_PUT_1(
      "cold: puts, one at a time", "1/s", "the same with a random key of a map of 1,000 strings"),
  COLD_GET_1("cold: gets, one at a time", "1/s", "the same; each value is checked"),
  COLD_INCREMENT_64(
      "cold: increments, 64 in flight", "1/s", "the same by 64 threads; the sum is checked"),
  COLD_PUT_64("cold: puts, 64 in flight", "1/s", "the same"),
  COLD_GET_64("cold: gets, 64 in flight", "1/s", "the same"),
  WARM_INCREMENT_1("warm: increments, one at a time", "1/s", "the same after the warm-up"),
  WARM_PUT_1("warm: puts, one at a time", "1/s", "the same after the warm-up"),
  WARM_GET_1("warm: gets, one at a time", "1/s", "the same after the warm-up"),
  WARM_INCREMENT_64("warm: increments, 64 in flight", "1/s", "the same after the warm-up"),
  WARM_PUT_64("warm: puts, 64 in flight", "1/s", "the same after the warm-up"),
  WARM_GET_64("warm: gets, 64 in flight", "1/s", "the same after the warm-up"),

  GROWTH_ADD_CPU(
      "add, 100,000 over 10,000: CPU",
      Metric.FACTOR,
      "CPU time of all processes for a thin client's add to a set of 100,000 strings, over that with 10,000; one call at a time, with replication"),
  GROWTH_ADD_BYTES("  bytes", Metric.FACTOR, "the same for the bytes on the loopback interface"),
  GROWTH_GET_CPU("get(key), 100,000 over 10,000: CPU", Metric.FACTOR, "the same for a map"),
  GROWTH_GET_BYTES("  bytes", Metric.FACTOR, "the same"),
  GROWTH_COUNTERS(
      "100,000 new counters: on all workers",
      Metric.FACTOR,
      "the time from the first increment on one worker until both others have read all counters, over the time of the increments"),
  GROWTH_MEMORY(
      "2,000 counters: after 16 replacements",
      Metric.FACTOR,
      "cusinart_state_bytes without the causal contexts after 16 graceful replacements among three embedded workers, over that after one; each worker increments each counter"),
  JOB_EQUAL(
      "equal workers",
      Metric.RATIO,
      "the duration of a job of tasks of 150 to 250 ms, divided by its computed duration with one"
          + " shared FIFO queue that has no overhead; tasks hold a thread but use no CPU"),
  JOB_SLOW(
      "one worker is 4 times slower",
      Metric.RATIO,
      "the same; tasks take four times as long on the last worker"),
  JOB_SLOWDOWN(
      "one worker becomes slow",
      Metric.RATIO,
      "the same, but only for tasks that start after the event time"),
  JOB_UNDECLARED(
      "log-normal costs, undeclared",
      Metric.RATIO,
      "three quarters as many tasks, with log-normal durations (median 150 ms, sigma 1)"),
  JOB_DECLARED(
      "log-normal costs, declared",
      Metric.RATIO,
      "the same tasks; a system that accepts cost estimates is given the durations"),
  JOB_SUBMITTERS(
      "three submitters",
      Metric.RATIO,
      "three submitters start a third of the tasks each at the same time; the last to end counts"),
  JOB_NOOP(
      "another submitter's no-op",
      "ms",
      "the median latency of five empty tasks that a second submitter sends during the job"),
  JOB_LONG("long job", Metric.RATIO, "a job 36 times as long, of tasks of 750 to 1,250 ms"),
  JOB_FAIL(
      "one worker fails",
      Metric.RATIO,
      "every task on the last worker throws at once; the ideal queue runs all tasks on the other workers, so a job that loses inputs can be below 1"),
  JOB_FAIL_INPUTS("one worker fails: failed", "inputs", "the inputs of that job without a result"),
  JOB_FAIL_RETRY(
      "one worker fails, with retries", Metric.RATIO, "the same, with each system's retries"),
  JOB_FAIL_RETRY_INPUTS(
      "one worker fails, with retries: failed",
      "inputs",
      "the inputs of that job without a result"),
  JOB_HANG(
      "one worker hangs",
      Metric.RATIO,
      "tasks on the last worker wait until ten times the event time, and then throw; the ideal queue uses the other workers"),
  JOB_HANG_INPUTS("one worker hangs: failed", "inputs", "the inputs of that job without a result"),
  JOB_HANG_RETRY(
      "one worker hangs, with retries", Metric.RATIO, "the same, with each system's retries"),
  JOB_HANG_RETRY_INPUTS(
      "one worker hangs, with retries: failed",
      "inputs",
      "the inputs of that job without a result"),
  JOB_FAR(
      "one worker is far",
      Metric.RATIO,
      "a quarter as many tasks, with inputs of 1 MiB; the last worker receives 10 Mbit/s; the ideal queue uses the other workers; no input may fail"),
  JOB_JOIN(
      "one worker, three more join",
      Metric.RATIO,
      "three workers start at the event time, those of the other systems in running JVMs; the ideal"
          + " queue uses each from the moment the submitter lists it"),
  JOB_RESTART(
      "one supervised worker is killed and restarted",
      Metric.RATIO,
      "in a job 6 times as long, the last worker gets SIGKILL at the event time, and a new JVM starts 2 s later, as under systemd; the ideal queue uses it once it has joined"),
  JOB_RESTART_PAUSE(
      "killed and restarted: longest pause",
      "ms",
      "the longest time between the ends of two tasks of that job, on any worker"),
  JOB_KILL(
      "one worker is killed",
      Metric.RATIO,
      "the last worker gets SIGKILL at the event time; the ideal queue requeues its running tasks"
          + " immediately"),
  SINGLE_10US(
      "10 µs, singly: task code",
      "%",
      "the share of the CPU time of driver and members that is spent in task code; each task is submitted by itself, with 64 in flight"),
  SINGLE_10US_SWITCHES(
      "  context switches",
      "1/task",
      "voluntary context switches of all their threads, for each task"),
  SINGLE_100US("100 µs, singly: task code", "%", "the same"),
  SINGLE_100US_SWITCHES("  context switches", "1/task", "the same"),
  SINGLE_1MS("1 ms, singly: task code", "%", "the same"),
  SINGLE_1MS_SWITCHES("  context switches", "1/task", "the same"),
  SINGLE_10MS("10 ms, singly: task code", "%", "the same"),
  SINGLE_10MS_SWITCHES("  context switches", "1/task", "the same"),
  SINGLE_METG(
      "shortest task with 50 %, singly",
      "µs",
      "METG(50%) of Task Bench, interpolated between the measured lengths; the shortest of them if all keep 50 %"),
  ALL_10US(
      "10 µs, in one call: task code",
      "%",
      "the share of the CPU time of driver and members that is spent in task code; one call at a time submits 1 s of work, but at most 10,000 tasks: mapAll, Hazelcast's invokeAll, Ignite's call with a collection"),
  ALL_10US_SWITCHES(
      "  context switches",
      "1/task",
      "voluntary context switches of all their threads, for each task"),
  ALL_100US("100 µs, in one call: task code", "%", "the same"),
  ALL_100US_SWITCHES("  context switches", "1/task", "the same"),
  ALL_1MS("1 ms, in one call: task code", "%", "the same"),
  ALL_1MS_SWITCHES("  context switches", "1/task", "the same"),
  ALL_10MS("10 ms, in one call: task code", "%", "the same"),
  ALL_10MS_SWITCHES("  context switches", "1/task", "the same"),
  ALL_METG(
      "shortest task with 50 %, in one call",
      "µs",
      "METG(50%) of Task Bench, interpolated between the measured lengths; the shortest of them if all keep 50 %");

  /** The unit of a job's duration relative to the ideal queue. */
  public static final String RATIO = "x ideal";

  /** The unit of a quotient of two measurements. */
  public static final String FACTOR = "x";

  private final String title;
  private final String unit;
  private final String meaning;

  Metric(String title, String unit, String meaning) {
    this.title = title;
    this.unit = unit;
    this.meaning = meaning;
  }

  /** Returns the heading of the row. */
  public String title() {
    return title;
  }

  /** Returns the unit. */
  public String unit() {
    return unit;
  }

  /** Returns the definition. */
  public String meaning() {
    return meaning;
  }
}
