// Meters that count each event of a log once, on the cluster of `cusinart up --nodes 3 --service log`.
//
//   cusinart submit examples/Metering.java              appends 3,000 events, delivers them, and prints the totals
//   cusinart submit examples/Metering.java serve        delivers events until it is stopped; a second copy stands by
//   cusinart log produce --log events 'meter-7,12'      appends an event: a meter and its units
//   cusinart submit examples/Metering.java repair       delivers the dead letters again, after a fix of this file
//   cusinart submit examples/Metering.java totals
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.log.*;
import io.cusinart.sharding.entity.*;

sealed interface Command {}
record Use(long units) implements Command {}
record Read() implements Command, Query {}

/** A meter keeps no offset, and need not recognize an event that it has seen. */
record Meter(long events, long units) implements Entity<Meter, Command, Meter> {
  @Override
  public Next<Meter, Meter> on(Command command) {
    return switch (command) {
      case Use(long more) when more < 0 -> throw new IllegalArgumentException("a meter does not run backwards");
      case Use(long more) -> save(new Meter(events + 1, units + more), this);
      case Read() -> reply(this);
    };
  }
}

String meterOf(CommitLogRecord event) {
  return event.text().split(",")[0];
}

Command useOf(CommitLogRecord event) {
  return new Use(Long.parseLong(event.text().split(",")[1]));
}

void appendSamples(CommitLog events) {
  try (LogProducer producer = events.producer(Duration.ofMinutes(5))) {
    for (int i = 0; i < 3_000; i++) {
      producer.append(null, "meter-" + i % 100 + "," + i % 10);
    }
    producer.append(null, "meter-7,-5"); // becomes a dead letter
  }
}

void printTotals(EntityType<Command, Meter> meters) {
  List<Meter> all = meters.list(null, 10_000).join().stream().map(id -> meters.ask(id, new Read()).join()).toList();
  IO.println("%d meters, %d events, %d units".formatted(
      all.size(), all.stream().mapToLong(Meter::events).sum(), all.stream().mapToLong(Meter::units).sum()));
}

void main(String[] args) {
  try (var node = Cusinart.connect();
      var logs = CommitLogs.open(node.services())) {
    var meters = Entities.open(node.services()).stored("meter", new Meter(0, 0));
    CommitLog events = logs.create("events");
    ConsumerGroup metering = events.group("metering").failuresTo(logs.create("dead-events"));
    switch (args.length == 0 ? "sample" : args[0]) {
      case "sample" -> {
        appendSamples(events);
        metering.deliverTo(meters, this::meterOf, this::useOf).awaitEnd();
        printTotals(meters);
      }
      case "serve" -> Stages.join(metering.deliverTo(meters, this::meterOf, this::useOf).whenStopped());
      case "repair" -> IO.println(metering.redeliverTo(meters, this::meterOf, this::useOf));
      case "totals" -> printTotals(meters);
      default -> throw new IllegalArgumentException("the argument must be serve, repair or totals but is " + args[0]);
    }
  }
}
