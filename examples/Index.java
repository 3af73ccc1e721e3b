// An index in three named actors, which all programs of a cluster share:
// ./cusinart up --nodes 3 --service files
// ./cusinart submit examples/Index.java add docs/guide
// ./cusinart submit examples/Index.java find checkpoint
// Without a word, "find" reads words from the terminal, and keeps the actors alive meanwhile.

import io.cusinart.api.*;
import io.cusinart.api.actors.*;
import io.cusinart.core.Cusinart;

/** Another program needs only this interface to use the index. */
interface Shard {
  void add(String document, String text);

  List<String> find(String word);
}

static class Words implements Shard, Checkpointed {
  private final Map<String, Set<String>> wordsOf = new HashMap<>();

  public void add(String document, String text) {
    wordsOf.put(document, new HashSet<>(List.of(text.toLowerCase(Locale.ROOT).split("\\W+"))));
  }

  public List<String> find(String word) {
    return wordsOf.keySet().stream().filter(each -> wordsOf.get(each).contains(word)).toList();
  }

  public void save(DataOutput out) throws IOException {
    out.writeInt(wordsOf.size());
    for (var document : wordsOf.entrySet()) {
      out.writeUTF(document.getKey());
      out.writeInt(document.getValue().size());
      for (String word : document.getValue()) {
        out.writeUTF(word);
      }
    }
  }

  public void load(DataInput in) throws IOException {
    for (int documents = in.readInt(); documents > 0; documents--) {
      Set<String> words = wordsOf.computeIfAbsent(in.readUTF(), _ -> new HashSet<>());
      for (int count = in.readInt(); count > 0; count--) {
        words.add(in.readUTF());
      }
    }
  }
}

String nameOf(Path file) {
  return file.getFileName().toString();
}

// tag::named
NamedActor<Words> shard(ExecutionEngine engine, int number) {
  return engine.named("index-" + number, Shard.class, task -> new Words());
}
// end::named

// tag::batch
/** Adding a document twice does no harm, so a batch is repeated if its actor was lost. */
void addBatch(ExecutionEngine engine, int number, List<Path> files) throws IOException {
  for (int attempt = 1; ; attempt++) {
    try {
      NamedActor<Words> actor = shard(engine, number);
      for (Path file : files) {
        actor.as(Shard.class).add(nameOf(file), Files.readString(file));
      }
      actor.checkpoint();
      return;
    } catch (RuntimeFailure.Indeterminate | RuntimeFailure.Unavailable failed) {
      if (attempt == 5) {
        throw failed;
      }
    }
  }
}
// end::batch

void add(ExecutionEngine engine, Path folder) throws IOException {
  try (Stream<Path> entries = Files.list(folder)) {
    List<Path> files = entries.filter(Files::isRegularFile).toList();
    Function<Path, Integer> shardOf = file -> Math.floorMod(nameOf(file).hashCode(), 3);
    for (var batch : files.stream().collect(Collectors.groupingBy(shardOf)).entrySet()) {
      addBatch(engine, batch.getKey(), batch.getValue());
    }
    IO.println("added " + files.size() + " documents");
  }
}

void find(ExecutionEngine engine, String word) {
  Stream<String> found =
      Stream.of(0, 1, 2).flatMap(each -> shard(engine, each).as(Shard.class).find(word).stream());
  IO.println(word + ": " + found.sorted().toList());
}

void main(String[] args) throws IOException {
  try (var cluster = Cusinart.connect()) {
    if (args.length == 2 && args[0].equals("add")) {
      add(cluster.engine(), Path.of(args[1]));
    } else if (args.length == 2 && args[0].equals("find")) {
      find(cluster.engine(), args[1]);
    } else if (List.of(args).equals(List.of("find"))) {
      for (String word = IO.readln(); word != null; word = IO.readln()) {
        find(cluster.engine(), word.strip());
      }
    } else {
      IO.println("usage: Index.java add FOLDER | find [WORD]");
    }
  }
}
