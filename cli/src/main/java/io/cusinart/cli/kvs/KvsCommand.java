package io.cusinart.cli.kvs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.cli.kvs.KvsStore.CompareAndSetResult;
import io.cusinart.cli.kvs.KvsStore.VersionedValue;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.terminal.ExitStatus;
import io.cusinart.cli.terminal.InputLines;
import io.cusinart.cli.terminal.PlainWriter;
import io.cusinart.cli.terminal.TextInput;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.support.text.TextDecoder;
import io.cusinart.sharding.BackupFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads and changes a key-value store through any of its nodes. */
@Command(
    name = "kvs",
    mixinStandardHelpOptions = true,
    description = "Reads and changes the key-value store of `kvs-server` or `up --service kvs`.",
    footer = {
      "",
      "  get KEY                prints the value",
      "  put KEY VALUE          sets the value; prints `created` or `updated`",
      "  cas KEY VERSION VALUE  sets the value if the key has this version; 0: if there is none",
      "  delete KEY             deletes the key",
      "  scan [PATTERN]         prints the keys; * and ? are wildcards",
      "  watch KEY              prints the value and each change until Ctrl-C",
      "  backup FILE            writes a copy of all keys, while the store works",
      "  restore FILE           sets all keys of such a copy; other keys stay",
      "  shell FILE             stores the words of a text and looks up the word after another",
      "",
      "`set` and `del` are other names for put and delete.",
      "VALUE may be - for stdin, or @FILE. `get --json` shows the version.",
      "The FILE of a backup may be a pipe, or - for stdout or stdin.",
      "Without --at and --dir, a server at " + KvsCommand.DEFAULT_NODE + " is tried first."
    })
public final class KvsCommand implements Callable<Integer> {

  /** The node port of {@code kvs-server} is by default that for Redis clients plus 10,000. */
  static final String DEFAULT_NODE = "127.0.0.1:16379";

  /** A hundred years. */
  private static final long MAX_TTL_SECONDS = 3_153_600_000L;

  /** The actions, with the number of their arguments. */
  private enum Action {
    GET(1, 1),
    PUT(2, 2),
    SET(2, 2),
    CAS(3, 3),
    DELETE(1, 1),
    DEL(1, 1),
    SCAN(0, 1),
    WATCH(1, 1),
    BACKUP(1, 1),
    RESTORE(1, 1),
    SHELL(1, 1);

    private final int min;
    private final int max;

    Action(int min, int max) {
      this.min = min;
      this.max = max;
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description = "get, put, cas, delete, scan, watch, backup, restore or shell; see below.")
  private Action action = Action.GET;

  @Parameters(index = "1..*", arity = "0..*", paramLabel = "ARGUMENT", description = "See below.")
  private List<String> arguments = new ArrayList<>();

  @Mixin private Endpoint endpoint = new Endpoint();

  @Option(
      names = "--ttl",
      defaultValue = "0",
      paramLabel = "SECONDS",
      description = "For put: the key ends after this time; default: it stays.")
  private long ttlSeconds;

  @Option(names = "--json", description = "Prints JSON, one value a line.")
  private boolean json;

  @Option(
      names = "--binary",
      description = "Reads - and @FILE, and prints a value, byte for byte instead of as text.")
  private boolean binary;

  @Spec private CommandSpec spec;

  /** Makes the command accept values that begin with {@code -}, unless they are options. */
  @Spec
  void readNegativeNumbers(CommandSpec own) {
    own.parser().unmatchedOptionsArePositionalParams(true).caseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() {
    if (arguments.size() < action.min || arguments.size() > action.max) {
      throw misuse("wrong number of arguments for " + action.name().toLowerCase(Locale.ROOT));
    }
    if (ttlSeconds < 0 || ttlSeconds > MAX_TTL_SECONDS) {
      throw misuse("--ttl must be 0 to %d but is %d".formatted(MAX_TTL_SECONDS, ttlSeconds));
    }
    if (ttlSeconds > 0 && action == Action.CAS) {
      throw misuse("cas cannot set --ttl; use `redis-cli set KEY VALUE nx ex SECONDS` for a lock");
    }
    try (var access = endpoint.orPreset(DEFAULT_NODE).access();
        var node = access.openClient()) {
      run(new KvsStore(node), access);
    }
    return ExitStatus.DONE;
  }

  private void run(KvsStore store, ClusterAccess access) {
    String first = arguments.isEmpty() ? "*" : arguments.getFirst();
    switch (action) {
      case GET -> print(first, store.get(first).orElseThrow(() -> noSuchKey(first)));
      case PUT, SET -> put(store, first);
      case CAS -> compareAndSet(store, first);
      case DELETE, DEL -> delete(store, first);
      case SCAN ->
          store.scan(first, key -> println(json ? text(key) : ControlCharacters.mask(key)));
      case WATCH -> watch(store, first, access);
      case BACKUP -> backup(store, Path.of(first));
      case RESTORE -> printBytes(KvsBackupFile.restore(Path.of(first), store), "restored");
      case SHELL -> runShell(store, first);
    }
  }

  private void backup(KvsStore store, Path file) {
    long bytes = KvsBackupFile.write(store, file);
    if (!BackupFile.isStandardOutput(file)) {
      printBytes(bytes, "written");
    }
  }

  private void put(KvsStore store, String key) {
    boolean created = store.put(key, value(1), Duration.ofSeconds(ttlSeconds));
    println(created ? "created" : "updated");
  }

  private void compareAndSet(KvsStore store, String key) {
    CompareAndSetResult result = store.compareAndSet(key, version(arguments.get(1)), value(2));
    if (!result.done()) {
      throw new RuntimeFailure.Invalid(
          result.version() == 0
              ? "there is no key [%s], so nothing was changed; version 0 creates it".formatted(key)
              : "[%s] has version %d, so nothing was changed; `cusinart kvs get --json` shows its value"
                  .formatted(key, result.version()));
    }
    println("version " + result.version());
  }

  private long version(String word) {
    if (!word.matches("[0-9]{1,18}")) {
      throw misuse("VERSION must be a number from 0 on but is [%s]".formatted(word));
    }
    return Long.parseLong(word);
  }

  private void delete(KvsStore store, String key) {
    if (!store.delete(key)) {
      throw noSuchKey(key);
    }
    println("deleted");
  }

  /** Prints the value and every change, for as long as the output is open. */
  private void watch(KvsStore store, String key, ClusterAccess access) {
    store.watch(
        key,
        now -> now.ifPresentOrElse(value -> print(key, value), () -> printAbsent(key)),
        () ->
            spec.commandLine()
                .getErr()
                .println("the watch fell behind and may have skipped changes"),
        access::reopen,
        () -> spec.commandLine().getOut().checkError() || OutputPipe.isBroken());
  }

  private void runShell(KvsStore store, String file) {
    var shell = new KvsShell(store, spec.commandLine().getOut());
    shell.load(TextDecoder.decodeFile(file, readFile(file)));
    shell.run(InputLines.ofCommands());
  }

  private byte[] value(int index) {
    String argument = arguments.get(index);
    if (binary && (argument.equals("-") || argument.startsWith("@"))) {
      return readFile(argument.equals("-") ? "/dev/stdin" : argument.substring(1));
    }
    return TextInput.ofArgument(argument, "give - as the value and send the text on stdin")
        .getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] readFile(String file) {
    try {
      return Files.readAllBytes(Path.of(file));
    } catch (IOException | InvalidPathException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the file [%s] cannot be read (%s)"
              .formatted(file, unreadable.getClass().getSimpleName()));
    }
  }

  private static RuntimeFailure noSuchKey(String key) {
    return new RuntimeFailure.Invalid(
        "there is no key [%s]; `cusinart kvs scan` prints the keys".formatted(key));
  }

  private ParameterException misuse(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private void print(String key, VersionedValue value) {
    if (binary && !json) {
      System.out.writeBytes(value.bytes());
      System.out.flush();
      return;
    }
    PlainWriter.verbatim(spec.commandLine().getOut())
        .println(
            json
                ? object(key).put("value", value.text()).put("version", value.version()).toString()
                : value.text());
  }

  private void printAbsent(String key) {
    println(json ? object(key).putNull("value").toString() : "(no such key)");
  }

  private static ObjectNode object(String key) {
    return JsonNodeFactory.instance.objectNode().put("key", key);
  }

  private static String text(String key) {
    return CommandJson.write(key);
  }

  private void printBytes(long bytes, String what) {
    println(String.format(Locale.ROOT, "%d bytes %s", bytes, what));
  }

  private void println(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
