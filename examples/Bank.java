// Transfers money between accounts, and completes the transfers that an earlier run has left:
// ./cusinart submit examples/Bank.java [TRANSFERS]

// tag::program
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.*;

sealed interface Command {}
record Transfer(String to, long cents) implements Command {}
record Credit(String from, long number, long cents) implements Command {}
record Confirm(long number) implements Command {}
record Hold(long cents, Instant until) implements Command {}
record Expire() implements Command {}
record Read() implements Command, Query {}

record Payment(long number, String to, long cents, Instant time) {}

/** An account numbers its payments, and keeps the last number that it has received from each sender. */
record Account(long cents, long sent, List<Payment> outbox, Map<String, Long> received, List<Hold> holds)
    implements ContextualEntity<Account, Command, Account>, Due {

  @Override
  public Next<Account, Account> on(Command command, EntityContext context) {
    return switch (command) {
      case Transfer(String to, long amount) -> {
        requireAvailable(amount);
        outbox.add(new Payment(sent + 1, to, amount, context.time()));
        yield saveWith(cents - amount, sent + 1);
      }
      case Credit(String from, long number, _) when number <= received.getOrDefault(from, 0L) -> reply(this);
      case Credit(String from, long number, long amount) -> {
        received.put(from, number);
        yield saveWith(cents + amount, sent);
      }
      case Confirm(long number) -> {
        outbox.removeIf(payment -> payment.number() <= number);
        yield save(this, this);
      }
      case Hold hold -> {
        requireAvailable(hold.cents());
        holds.add(hold);
        yield save(this, this);
      }
      case Expire() -> holds.removeIf(hold -> !hold.until().isAfter(context.time())) ? save(this, this) : reply(this);
      case Read() -> reply(this);
    };
  }

  @Override
  public Optional<Instant> dueAt() {
    return Stream.concat(outbox.stream().map(Payment::time), holds.stream().map(Hold::until)).min(Instant::compareTo);
  }

  void requireAvailable(long amount) {
    long available = cents - holds.stream().mapToLong(Hold::cents).sum();
    if (amount < 1 || amount > available) {
      throw new IllegalArgumentException("the amount must be 1 to " + available + " but is " + amount);
    }
  }

  Next<Account, Account> saveWith(long newCents, long newSent) {
    var next = new Account(newCents, newSent, outbox, received, holds);
    return save(next, next);
  }
}

/** Releases expired holds, and delivers payments in their order. Every step is safe to repeat. */
void settle(EntityType<Command, Account> accounts, String id) {
  for (Payment payment : accounts.ask(id, new Expire()).join().outbox()) {
    accounts.ask(payment.to(), new Credit(id, payment.number(), payment.cents())).join();
    accounts.ask(id, new Confirm(payment.number())).join();
  }
}

void main(String[] args) throws InterruptedException {
  int transfers = args.length == 0 ? 100 : Integer.parseInt(args[0]);
  var ids = List.of("alice", "bob", "carol", "dave", "erin");
  var opening = new Account(1_000_000, 0, new ArrayList<>(), new HashMap<>(), new ArrayList<>());
  try (var cluster = Cusinart.connect()) {
    var accounts = Entities.open(cluster.services()).stored("bank-account", opening);
    try (var _ = accounts.runWhenDue(16, due -> settle(accounts, due.id()))) {
      accounts.ask("alice", new Hold(500, Instant.now().plusSeconds(3))).join();
      var random = new Random();
      for (int i = 0; i < transfers; i++) {
        var transfer = new Transfer(ids.get(random.nextInt(ids.size())), random.nextInt(1, 100));
        accounts.ask(ids.get(i % ids.size()), transfer).join();
      }
      // The accounts are read one by one, so the total counts only if two readings agree.
      List<Account> before, all = List.of();
      var deadline = Instant.now().plus(Duration.ofMinutes(2));
      do {
        if (Instant.now().isAfter(deadline)) {
          throw new IllegalStateException("work is still pending after 2 minutes; see `cusinart entities overdue`");
        }
        Thread.sleep(500);
        before = all;
        all = ids.stream().map(id -> accounts.ask(id, new Read()).join()).toList();
      } while (!all.equals(before) || all.stream().anyMatch(account -> account.dueAt().isPresent()));
      IO.println("nothing is pending; total: " + all.stream().mapToLong(Account::cents).sum());
    }
  }
}
// end::program
