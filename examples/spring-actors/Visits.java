package shop;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.actors.Checkpointed;
import io.cusinart.api.actors.NamedActor;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Records visits in three actors that all replicas share. It never asks for a checkpoint. */
@Component
class Visits {

  interface Log {
    void add(String visit);

    List<String> visits();

    /** Returns an id that differs for each object. */
    String object();
  }

  static class Shard implements Log, Checkpointed {
    private final String object = UUID.randomUUID().toString();
    private final List<String> visits = new ArrayList<>();

    public void add(String visit) {
      visits.add(visit);
    }

    public List<String> visits() {
      return visits;
    }

    public String object() {
      return object;
    }

    public void save(DataOutput out) throws IOException {
      out.writeInt(visits.size());
      for (String visit : visits) {
        out.writeUTF(visit);
      }
    }

    public void load(DataInput in) throws IOException {
      for (int left = in.readInt(); left > 0; left--) {
        visits.add(in.readUTF());
      }
    }
  }

  private final ExecutionEngine engine;
  private int count;

  Visits(ExecutionEngine engine) {
    this.engine = engine;
  }

  /** Asks for the name each time, because a kept handle would fail for good after a loss. */
  @Scheduled(fixedDelay = 20)
  void record() {
    NamedActor<Shard> shard = engine.named("visits-" + count++ % 3, Log.class, task -> new Shard());
    String visit = UUID.randomUUID().toString();
    shard.as(Log.class).add(visit);
    System.out.println("visit " + visit);
  }
}
