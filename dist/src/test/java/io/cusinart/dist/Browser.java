package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** A headless Chromium from the {@code PATH}. Without one, the test is skipped. */
final class Browser implements AutoCloseable {
  private final ChromeDriver driver;

  Browser() {
    this(Map.of());
  }

  private Browser(Map<String, String> environment) {
    var options =
        new ChromeOptions()
            .setBinary(find("chromium"))
            .addArguments(
                "--headless",
                "--window-size=1280,1000",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync");
    if (new UnixSystem().getUid() == 0) {
      // Chromium does not start as root otherwise.
      options.addArguments("--no-sandbox");
    }
    // Nobody is there to pick a certificate, and a browser of the tests has at most one.
    var anyCertificate = Map.of("setting", Map.of("filters", List.of(Map.of())));
    options.setExperimentalOption(
        "prefs",
        Map.of(
            "profile.content_settings.exceptions.auto_select_certificate",
            Map.of("https://127.0.0.1:*,*", anyCertificate)));
    // With both paths given, Selenium downloads nothing.
    var service = new ChromeDriverService.Builder().usingDriverExecutable(find("chromedriver"));
    driver = new ChromeDriver(service.withEnvironment(environment).build(), options);
  }

  /**
   * Starts a browser that has imported a user's certificate and its authority, as the guide says.
   *
   * @param user the folder that {@code cusinart ca issue} has written
   * @param home a folder for the browser's store of certificates
   */
  static Browser withCertificate(Installation installation, Path user, Path home)
      throws IOException {
    List.of("openssl", "certutil", "pk12util").forEach(Browser::find);
    String script =
        """
        mkdir -p "$2/.pki/nssdb" && cd "$2" && store=sql:.pki/nssdb
        openssl pkcs12 -export -in "$1/certificate.pem" -inkey "$1/key.pem" -out user.p12 -passout pass:
        certutil -d $store -N --empty-password
        certutil -d $store -A -n authority -t C,, -i "$1/authority.pem"
        pk12util -d $store -i user.p12 -W ''
        """;
    installation.exec("sh", "-ec", script, "sh", user.toString(), home.toString()).awaitExit(0);
    return new Browser(Map.of("HOME", home.toString()));
  }

  private static File find(String program) {
    return Stream.of(Objects.toString(System.getenv("PATH"), "").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, program))
        .filter(File::canExecute)
        .findFirst()
        .orElseGet(
            () -> abort("needs Debian's packages chromium, chromium-driver and libnss3-tools"));
  }

  void open(String url) {
    driver.get(url);
  }

  /** Returns the body of a route as the open page gets it. */
  String fetch(String path) {
    return evaluate("return fetch(arguments[0]).then((reply) => reply.text());", path);
  }

  /** Runs a script in the open page, and returns the text of its result. */
  String evaluate(String script, Object... arguments) {
    return String.valueOf(driver.executeScript(script, arguments));
  }

  /** Waits until the visible text of an element matches, and returns that text. */
  String awaitText(String id, String regex) {
    await(id)
        .atMost(Installation.TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(() -> assertThat(textOf(id)).containsPattern(regex));
    return textOf(id);
  }

  String textOf(String id) {
    return String.valueOf(
        driver.executeScript(
            "const found = document.getElementById(arguments[0]);"
                + " return found?.checkVisibility() ? found.innerText : '';",
            id));
  }

  /** Clicks an element, which the page may add or replace at any moment. */
  void click(String xpath) {
    await(xpath)
        .atMost(Installation.TIMEOUT)
        .ignoreExceptionsMatching(each ->
            each instanceof StaleElementReferenceException
                || each instanceof NoSuchElementException)
        .untilAsserted(() -> driver.findElement(By.xpath(xpath)).click());
  }

  /** Types a text into a field, and presses Enter. */
  void enter(String id, String text) {
    driver.findElement(By.id(id)).sendKeys(text, Keys.ENTER);
  }

  int count(String cssSelector) {
    return driver.findElements(By.cssSelector(cssSelector)).size();
  }

  /** Returns the number of pixels of the timeline that have a color of the style sheet. */
  long timelinePixels(String color) {
    String script =
        """
        const hex = getComputedStyle(document.body).getPropertyValue('--' + arguments[0]).slice(1);
        const rgb = hex.match(/../g).map((each) => parseInt(each, 16));
        const canvas = document.querySelector('#timeline canvas');
        const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
        copy.drawImage(canvas, 0, 0);
        const { data } = copy.getImageData(0, 0, canvas.width, canvas.height);
        let pixels = 0;
        for (let i = 0; i < data.length; i += 4) {
          pixels += rgb.every((value, channel) => data[i + channel] === value) ? 1 : 0;
        }
        return pixels;
        """;
    return Long.parseLong(String.valueOf(driver.executeScript(script, color)));
  }

  /** Returns the errors since the last call: of scripts, of requests and of the security policy. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  /** Saves a screenshot in each color scheme to {@code target/screenshots}. */
  void saveScreenshots(String name) throws IOException {
    Path directory = Files.createDirectories(Path.of("target", "screenshots"));
    for (String scheme : List.of("dark", "light")) {
      driver.executeCdpCommand(
          "Emulation.setEmulatedMedia",
          Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
      Files.write(
          directory.resolve(name + "-" + scheme + ".png"),
          driver.getScreenshotAs(OutputType.BYTES));
    }
  }

  @Override
  public void close() {
    driver.quit();
  }
}
