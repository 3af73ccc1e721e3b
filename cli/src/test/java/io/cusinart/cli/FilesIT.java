package io.cusinart.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The file store in processes of its own, with real S3 clients. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class FilesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String TEST_KEYS =
      "export AWS_ACCESS_KEY_ID=test-key AWS_SECRET_ACCESS_KEY=test-secret\n";

  private final ProcessGroup processes = ProcessGroup.open();
  private final List<Integer> ports = FreePorts.pick(6);
  private final Path directory;

  FilesIT(@TempDir Path directory) {
    this.directory = directory;
  }

  @BeforeEach
  void requireRclone() {
    assumeTrue(Files.exists(Path.of("/usr/bin/rclone")), "needs Debian's package rclone");
  }

  @AfterEach
  void stopProcesses() {
    processes.close();
  }

  private JavaCommand command(String words) {
    return JavaCommand.of(Main.class)
        .quickJvm()
        .plusJvmArgs("-Xmx256m")
        .withAotCache()
        .withDirectory(directory)
        .withArgs(words.split(" "));
  }

  private String at(int server) {
    return "127.0.0.1:" + ports.get(3 + server);
  }

  private JavaProcess start(JavaCommand server) {
    JavaProcess process = processes.start(server);
    process.awaitLine(line -> line.startsWith("Listening on port"), "the port", TIMEOUT);
    return process;
  }

  private JavaCommand server(int number) {
    return command(
        "files serve --name s%s --port %s --node-port %s%s"
            .formatted(
                number,
                ports.get(number),
                ports.get(3 + number),
                number == 0 ? "" : " --seed " + at(0)));
  }

  private JavaProcess startWithKeys(int number) {
    return startWithKeys(number, "10s");
  }

  private JavaProcess startWithKeys(int number, String lease) {
    return start(
        server(number)
            .plusJvmArgs("-Dcusinart.files.lease=" + lease)
            .withEnvironment("CUSINART_FILES_ACCESS_KEY", "test-key")
            .withEnvironment("CUSINART_FILES_SECRET_KEY", "test-secret"));
  }

  /** Runs a script without the user's settings, and returns its output. It must succeed. */
  private String shell(int server, String script) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("timeout", "110", "bash", "-euo", "pipefail", "-c", script);
    String endpoint = "http://127.0.0.1:" + ports.get(server);
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH", "/usr/bin:/bin",
                "HOME", directory.toString(),
                "LANG", "C.UTF-8",
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_DEFAULT_REGION", "us-east-1",
                "ENDPOINT", endpoint,
                "RCLONE_CONFIG_STORE_TYPE", "s3",
                "RCLONE_CONFIG_STORE_PROVIDER", "Other",
                "RCLONE_CONFIG_STORE_ENV_AUTH", "true",
                "RCLONE_CONFIG_STORE_ENDPOINT", endpoint));
    Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    try (InputStream output = process.getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as("%s%n%s", script, text).isZero();
      return text;
    }
  }

  private void awaitStatus(int server, String pattern) {
    Awaitility.await(pattern)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(() ->
            assertThat(CliResult.of("files", "status", "--at", at(server)).out())
                .containsPattern("(?s)" + pattern));
  }

  /** Writes the folder {@code in}, with a file that clients upload in parts. */
  private void writeInput() throws IOException {
    Path folder = Files.createDirectories(directory.resolve("in/a b+c"));
    var random = new Random(36);
    for (int i = 0; i < 40; i++) {
      var bytes = new byte[i == 39 ? 40 << 20 : i * 20_000];
      random.nextBytes(bytes);
      Files.write(i == 39 ? folder.resolveSibling("large") : folder.resolve("file" + i), bytes);
    }
  }

  /** Returns the command that reads a node's generated keys, which exist when it is up. */
  private String keysOf(String data) {
    return ". " + directory.resolve(data).resolve("files-credentials") + "\n";
  }

  /** Runs {@code files copy} on the cluster of {@code up}, and returns its lines. */
  private List<String> copy(String arguments) {
    JavaProcess process = processes.start(command("files copy --dir . " + arguments));
    assertThat(process.awaitExit(TIMEOUT)).as("status after %s", process.lines()).isZero();
    return process.lines();
  }

  @Test
  void theExamplesOfTheGuideCountWordsAndAddUpTables() throws IOException, InterruptedException {
    Path books = Files.createDirectories(directory.resolve("books/en"));
    Files.writeString(books.resolve("one.txt"), "\uFEFFTo be,\r\nor not to be");
    Files.writeString(books.resolve("two.txt"), "Be quick\n");
    Files.writeString(books.resolve(".hidden"), "ignored");
    Files.writeString(
        directory.resolve("sales.csv"), "city;note;amount\r\nOslo;\"a\nb\";1.5\r\nOslo;;2\r\n");
    try (var up =
            new UpProcess(directory, 1, "files.port = " + ports.getFirst(), "--service", "files");
        var programs = new SubmittedPrograms(directory)) {
      String keys = keysOf("node-1");
      shell(0, "gzip books/en/two.txt");
      assertThat(copy("books store:books")).contains("copied 3 files (0.1 KiB) to store:books/");

      assertThat(
              programs.run(
                  0, "submit", Path.of("../examples/WordCount.java").toAbsolutePath().toString()))
          .contains("wrote 2 parts to results/words/");
      assertThat(copy("store:results/words words")).contains("copied 2 files (0.0 KiB) to words");
      Files.writeString(directory.resolve("words/part-00002"), "stale 1\n");
      assertThat(copy("--delete store:results/words words"))
          .anyMatch(line -> line.endsWith("2 files unchanged; 1 file deleted"));
      assertThat(shell(0, "cat words/*").lines())
          .containsExactlyInAnyOrder("be 3", "not 1", "or 1", "quick 1", "to 2");
      shell(0, keys + "rclone -q copy sales.csv store:sales");
      assertThat(
              programs.run(
                  0, "submit", Path.of("../examples/CsvTotals.java").toAbsolutePath().toString()))
          .contains("{Oslo=3.5}");
      up.awaitOutput("files status", "objects: 6", "no copies are missing");
    }
  }

  @Test
  @Tag("long")
  void objectsAndGeneratedKeysSurviveAKill() throws IOException, InterruptedException {
    writeInput();
    JavaProcess server = start(server(0));
    String keys = keysOf("cusinart-files/s0");
    String secret =
        shell(0, keys + "rclone -q copy in store:bucket; echo -n $AWS_SECRET_ACCESS_KEY");

    server.kill();
    server.awaitExit(TIMEOUT);
    start(server(0));

    assertThat(
            shell(
                0,
                keys
                    + "rclone -q copy store:bucket out; diff -r in out; echo -n $AWS_SECRET_ACCESS_KEY"))
        .isEqualTo(secret);
    assertThat(server.lines()).noneMatch(line -> line.contains(secret));
  }

  @Test
  @Tag("long")
  void theAwsCliAndS3cmdCopyMoveAndPresign() throws IOException, InterruptedException {
    assumeTrue(
        Stream.of("aws", "s3cmd", "curl").allMatch(each -> Files.exists(Path.of("/usr/bin", each))),
        "needs Debian's packages awscli, s3cmd and curl");
    writeInput();
    startWithKeys(0);
    String script =
        """
        aws() { command aws --endpoint-url $ENDPOINT s3 "$@"; }
        host=${ENDPOINT#http://}
        s3cmd() { command s3cmd -c /dev/null --no-ssl --host=$host --host-bucket=$host "$@"; }
        aws mb s3://one; s3cmd mb s3://two
        aws sync --quiet in s3://one; aws sync --quiet s3://one out; diff -r in out
        aws mv --quiet s3://one/large s3://two/moved
        curl -fsS "$(aws presign s3://two/moved)" | cmp - in/large
        s3cmd -q put in/large s3://two/again
        curl -fsS "$(s3cmd signurl s3://two/again +600)" | cmp - in/large
        s3cmd --signature-v2 ls s3://two
        aws rb --force s3://one >/dev/null
        """;

    assertThat(shell(0, TEST_KEYS + script))
        .contains("41943040  s3://two/again", "41943040  s3://two/moved");
    awaitStatus(0, "buckets: 1, objects: 2");
  }

  @Test
  @Tag("long")
  void boto3UploadsInPartsListsInPagesAndPresigns() throws IOException, InterruptedException {
    assumeTrue(
        Files.exists(Path.of("/usr/lib/python3/dist-packages/boto3")),
        "needs Debian's package python3-boto3");
    writeInput();
    startWithKeys(0);
    String script =
        """
        python3 - <<END
        import boto3, urllib.request
        s3 = boto3.client("s3", endpoint_url="$ENDPOINT")
        s3.create_bucket(Bucket="one")
        s3.upload_file("in/large", "one", "a/../<é>")
        s3.put_object(Bucket="one", Key="b c+d", Body=b"")
        pages = s3.get_paginator("list_objects_v2").paginate(Bucket="one", MaxKeys=1)
        print([each["Key"] for page in pages for each in page["Contents"]])
        url = s3.generate_presigned_url("get_object", {"Bucket": "one", "Key": "a/../<é>"})
        print(urllib.request.urlopen(url).read() == open("in/large", "rb").read())
        END
        """;

    assertThat(shell(0, TEST_KEYS + script).lines())
        .containsExactly("['a/../<é>', 'b c+d']", "True");
  }

  @Test
  @Tag("long")
  void aSyncSurvivesTheKillOfAnyNode() throws Exception {
    writeInput();
    var servers = new ArrayList<>(IntStream.range(0, 3).mapToObj(this::startWithKeys).toList());
    for (int victim = 0; victim < 3; victim++) {
      awaitThreeVoters();
      String bucket = " in store:bucket" + victim;
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var sync =
            threads.submit(() ->
                shell(
                    0,
                    TEST_KEYS
                        + "rclone sync --bwlimit 8M --retries 30 --retries-sleep 2s"
                        + bucket));
        awaitStatus(0, "buckets: " + (victim + 1));
        servers.get(victim).kill();
        servers.get(victim).awaitExit(TIMEOUT);
        servers.set(victim, startWithKeys(victim));
        sync.get();
      }
      awaitStatus(0, "no copies are missing");
      assertThat(shell(victim, TEST_KEYS + "rclone check --download" + bucket))
          .contains(" 0 differences found");
    }
    // 41 chunks in each of three buckets, on three nodes; those of broken uploads are collected.
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(shell(0, "find cusinart-files/*/parts/files/chunks -type f || true").lines())
                .hasSize(41 * 9));
  }

  private void awaitThreeVoters() {
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(CliResult.of("shards", "--at", at(0)).out().lines())
                .filteredOn(line -> line.matches("files +\\d +s\\d +s\\d, s\\d, s\\d"))
                .hasSize(4));
  }

  @Test
  @Tag("long")
  void aFullDiskRefusesWritesUntilObjectsAreDeleted() throws IOException, InterruptedException {
    writeInput();
    mountSmallDisk("size=125m");
    try {
      startWithKeys(0);
      String put =
          TEST_KEYS + "rclone --retries 1 --low-level-retries 1 copyto in/large store:bucket/";
      shell(0, put + "1");
      shell(0, put + "2");

      assertThat(shell(0, put + "3 || true")).contains("507", "is full");
      shell(
          0,
          TEST_KEYS
              + "rclone cat store:bucket/2 | cmp - in/large; rclone deletefile store:bucket/1");
      Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> shell(0, put + "3"));
    } finally {
      unmountSmallDisk();
    }
  }

  @Test
  @Tag("long")
  void aFullDiskNamesTheBytesThatAwaitTheirLease() throws IOException, InterruptedException {
    writeInput();
    mountSmallDisk("size=125m");
    try {
      startWithKeys(0, "1h");
      String put =
          TEST_KEYS + "rclone -I --retries 1 --low-level-retries 1 copyto in/large store:bucket/k";
      shell(0, put);
      shell(0, put);

      assertThat(shell(0, put + " || true"))
          .containsPattern("\\d+ MiB of deleted or replaced data are freed when their lease ends");
      awaitStatus(0, "frees [\\d.]+ MiB when leases end");
    } finally {
      unmountSmallDisk();
    }
  }

  private void mountSmallDisk(String options) throws IOException, InterruptedException {
    Files.createDirectories(directory.resolve("cusinart-files/s0"));
    assumeTrue(
        shell(0, "mount -t tmpfs -o " + options + " tmpfs cusinart-files/s0 || true").isEmpty(),
        "needs the right to mount");
  }

  private void unmountSmallDisk() throws IOException, InterruptedException {
    processes.close();
    shell(0, "umount --lazy cusinart-files/s0");
  }

  @Test
  @Tag("long")
  void smallObjectsLeaveInodesForARestart() throws IOException, InterruptedException {
    mountSmallDisk("size=600m,nr_inodes=200");
    try {
      JavaProcess server = startWithKeys(0);
      String fill =
          """
          mkdir in; for i in {1..120}; do echo $i > in/$i; done; echo x > first
          rclone copy first store:bucket
          rclone --retries 1 --low-level-retries 1 copy in store:bucket || true
          """;

      assertThat(shell(0, TEST_KEYS + fill)).contains("507", "inodes");
      awaitStatus(0, "s0 is full: \\d+ inodes are free");
      server.kill();
      server.awaitExit(TIMEOUT);
      startWithKeys(0);
      shell(0, TEST_KEYS + "rclone delete store:bucket");
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> shell(0, TEST_KEYS + "rclone --retries 1 copy first store:bucket"));
    } finally {
      unmountSmallDisk();
    }
  }
}
