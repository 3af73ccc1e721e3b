
// Appended to each frame: side effects in a folder that the program and all workers see.

static Path effect(String name) {
  return Path.of(System.getProperty("effects"), name);
}

static boolean log(Object line) {
  try {
    Files.writeString(effect("log"), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return true;
  } catch (IOException failed) {
    throw new UncheckedIOException(failed);
  }
}

static List<String> logged() throws IOException {
  return Files.readAllLines(effect("log"));
}

/** Stands for work with a resource that takes long enough for other tasks to overlap with it. */
static void use(Object resource) {
  String use = resource + " " + UUID.randomUUID();
  log(use);
  try {
    Thread.sleep(100);
  } catch (InterruptedException interrupted) {
    throw new IllegalStateException(interrupted);
  }
  release(use);
}

static void release(String use) {
  log(use);
}

/** Returns the most overlapping uses of one resource, without those that a kill has cut short. */
static int mostAtOnce() throws IOException {
  List<String> lines = logged();
  var open = new HashMap<String, Set<String>>();
  int most = 0;
  for (String use : lines) {
    Set<String> ofResource = open.computeIfAbsent(use.split(" ")[0], _ -> new HashSet<>());
    if (Collections.frequency(lines, use) == 2 && !ofResource.remove(use)) {
      ofResource.add(use);
      most = Math.max(most, ofResource.size());
    }
  }
  return most;
}

static List<Integer> range(int count) {
  return IntStream.range(0, count).boxed().toList();
}
