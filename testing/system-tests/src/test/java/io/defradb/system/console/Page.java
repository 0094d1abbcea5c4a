package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.support.ui.Select;

/** The console in Chromium. Elements are named by CSS selectors, and actions wait for them. */
final class Page implements AutoCloseable {
  static final Path BROWSER = Path.of("/usr/bin/chromium");
  static final Path DRIVER = Path.of("/usr/bin/chromedriver");
  static final String HOSTILE = "<img src=x onerror=\"document.title='caught'\">";

  private static final Path PICTURES = Path.of("target/console");
  private static final Duration WAIT = Duration.ofSeconds(Long.getLong("console.wait", 120));
  private static final String AUDIT =
      """
      const done = arguments[0];
      axe.run({resultTypes: ['violations']}).then(({violations}) => done(violations
          .filter(({impact}) => impact === 'serious' || impact === 'critical')
          .flatMap(({id, nodes}) => nodes.map((node) => `${id} ${node.target} ${node.failureSummary}`))));
      """;

  final ChromeDriver driver;
  final Path files;

  /** Starts the browser. Its profile and its downloads are in {@code home}. */
  Page(Path home) throws IOException {
    files = Files.createDirectories(home.resolve("files"));
    var options = new ChromeOptions();
    options.setBinary(BROWSER.toFile());
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--user-data-dir=" + home.resolve("browser"));
    options.setScriptTimeout(Duration.ofMinutes(2));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder().usingDriverExecutable(DRIVER.toFile()).build(),
            options);
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", files.toString()));
    setWidth(1280);
    Files.createDirectories(PICTURES);
  }

  /** Opens a page, and discards unsaved changes. Nothing of the previous page is found later. */
  void go(String address) {
    driver.executeScript(
        """
        window.confirm = () => true;
        history.replaceState(null, '', arguments[0]);
        dispatchEvent(new Event('hashchange'));
        """,
        "#" + address);
  }

  WebElement see(String selector) {
    return get(() -> driver.findElement(By.cssSelector(selector)));
  }

  void click(String selector) {
    eventually(() -> driver.findElement(By.cssSelector(selector)).click());
  }

  /** Clicks the link or button below {@code scope} whose text begins with {@code label}. */
  void click(String scope, String label) {
    By control = By.xpath(".//*[self::a or self::button][starts-with(., '" + label + "')]");
    eventually(() -> driver.findElement(By.cssSelector(scope)).findElement(control).click());
  }

  /** Replaces the text of an input. */
  void type(String selector, String text) {
    see(selector).sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
  }

  void choose(String selector, String value) {
    eventually(() -> new Select(driver.findElement(By.cssSelector(selector))).selectByValue(value));
  }

  /** Sends keys to the element that has the focus. */
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Presses the dialog's main button, and waits until the dialog has closed. */
  void confirm() {
    click("dialog .actions button:last-child");
    expectAll("dialog");
  }

  @SuppressWarnings("unchecked") // the script returns strings
  List<String> texts(String selector) {
    return (List<String>)
        driver.executeScript(
            "return [...document.querySelectorAll(arguments[0])].map((e) => e.textContent)",
            selector);
  }

  /** Waits until a matching element contains the text. */
  void expect(String selector, String part) {
    eventually(() -> assertThat(texts(selector)).as(selector).anyMatch(it -> it.contains(part)));
  }

  /** Waits until the matching elements have exactly these texts. */
  void expectAll(String selector, String... texts) {
    eventually(() -> assertThat(texts(selector)).as(selector).containsExactly(texts));
  }

  void eventually(ThrowingRunnable check) {
    Awaitility.await()
        .atMost(WAIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(25))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .untilAsserted(check);
  }

  private <T> T get(Callable<T> find) {
    return Awaitility.await()
        .atMost(WAIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(25))
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .until(find, Objects::nonNull);
  }

  /** Replaces {@code fetch} by a JavaScript function, which can call {@code realFetch}. */
  void intercept(String function) {
    driver.executeScript("window.realFetch ??= fetch; window.fetch = " + function);
  }

  /** Undoes the login, emulations and interceptions of a test. */
  void reset() {
    driver.executeScript("window.fetch = window.realFetch ?? fetch; sessionStorage.clear()");
    setColorScheme("light");
    setWidth(1280);
  }

  void setWidth(int pixels) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", pixels, "height", 760, "deviceScaleFactor", 1, "mobile", false));
  }

  void setColorScheme(String scheme) {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /** Returns the serious and critical findings of axe-core. */
  List<?> audit() throws IOException {
    if (Boolean.FALSE.equals(driver.executeScript("return 'axe' in window"))) {
      try (InputStream script = Page.class.getResourceAsStream("/axe.min.js")) {
        driver.executeScript(new String(script.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return (List<?>) driver.executeAsyncScript(AUDIT);
  }

  /** Writes a screenshot to {@code target/console}. */
  void picture(String name) throws IOException {
    driver.executeScript("document.getElementById('notice').textContent = ''");
    Files.write(PICTURES.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
  }

  void pictureOfPhone(String name) throws IOException {
    setWidth(360);
    picture(name + "-phone");
    setWidth(1280);
  }

  @Override
  public void close() {
    driver.quit();
  }
}
