// Crawls a generated site on a cluster: ./cusinart submit examples/Crawler.java [PAGES]

import io.cusinart.api.TaskContext;
import io.cusinart.api.state.*;
import io.cusinart.core.Cusinart;

void main(String[] args) {
  int pages = args.length == 0 ? 200_000 : Integer.parseInt(args[0]);
  try (var cluster = Cusinart.connect()) {
    String name = "visited/" + UUID.randomUUID(); // state outlives a program, so each run has its own
    Set<String> frontier = Set.of("/page/0");
    for (int depth = 0; !frontier.isEmpty(); depth++) {
      IO.println("depth " + depth + ": " + frontier.size() + " to visit");
      var next = new HashSet<String>();
      cluster.engine().mapAll((url, task) -> visit(url, pages, name, task), frontier).forEach(next::addAll);
      next.removeAll(frontier); // pages of the same depth may link to each other
      frontier = next;
    }
    var visited = visited(cluster.services().service(StateManager.class), name);
    IO.println("visited " + visited.size() + " pages");
    visited.delete();
  }
}

// A task, which returns the links to new pages. It adds only its own page, so it is safe to retry.
static List<String> visit(String url, int pages, String name, TaskContext task) {
  var visited = visited(task.state(), name);
  visited.add(url);
  return links(url, pages).filter(link -> !visited.contains(link)).toList();
}

static ORSet.Blocking<String> visited(StateManager state, String name) {
  return state.<String>orSet(name).blocking();
}

// Stands for a download. The pages form a tree, and each also links to a random page.
static Stream<String> links(String url, int pages) {
  long page = Long.parseLong(url.substring("/page/".length()));
  return LongStream.of(2 * page + 1, 2 * page + 2, new SplittableRandom(page).nextInt(pages))
      .filter(link -> link < pages)
      .mapToObj(link -> "/page/" + link);
}
