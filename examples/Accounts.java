// Keeps an account in a stored entity: ./cusinart submit examples/Accounts.java

// tag::program
import io.cusinart.core.Cusinart;
import io.cusinart.sharding.entity.*;

record Account(long cents) implements Entity<Account, Account.Command, Account.Reply> {
  sealed interface Command {}
  record Deposit(long cents) implements Command {}
  record Withdraw(long cents) implements Command {}

  sealed interface Reply {}
  record Balance(long cents) implements Reply {}
  record InsufficientFunds(long missing) implements Reply {}

  @Override
  public Next<Account, Reply> on(Command command) {
    return switch (command) {
      case Deposit(long more) -> save(new Account(cents + more), new Balance(cents + more));
      case Withdraw(long less) when less > cents -> reply(new InsufficientFunds(less - cents));
      case Withdraw(long less) -> save(new Account(cents - less), new Balance(cents - less));
    };
  }
}

void main() {
  try (var cluster = Cusinart.connect()) {
    Entities entities = Entities.open(cluster.services());
    var accounts = entities.stored("account", new Account(0));
    IO.println(accounts.ask("alice", new Account.Deposit(700)).join());
    IO.println(accounts.ask("alice", new Account.Withdraw(500)).join());
  }
}
// end::program
