package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.system.guide.Newcomer;
import io.defradb.testing.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Uses the console in a browser. Screenshots are written to {@code target/console}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(value = "isBrowserThere", disabledReason = "no Chromium with its driver")
@Tag("slow")
class ConsoleTest {
  private static final Path BROWSER = Path.of("/usr/bin/chromium");
  private static final Path DRIVER = Path.of("/usr/bin/chromedriver");
  private static final Path PICTURES = Path.of("target/console");
  private static final String HOSTILE = "<img src=x onerror=\"document.title='caught'\">";
  private static final String THOUSAND_MEMBERS =
      """
      const time = '2026-01-04T12:00:00Z';
      const members = Array.from({length: 1000}, (none, index) => {
        const n = index + 1;
        const state = n === 500 ? 'failing' : n % 300 === 0 ? 'silent' : n % 250 === 247 ? 'lagging' : 'ok';
        return {
          name: `pump-${n}`, peerId: 'peer', role: 'device', group: 'main', state,
          labels: {site: n % 2 ? 'south' : 'north'}, hub: n % 3 ? 'hub-a' : 'hub-b',
          lastContact: state === 'silent' ? new Date(Date.parse(time) - n * 4e5).toISOString() : time,
          report: {
            version: '0.2.0', description: state === 'failing' ? 6 : 7,
            descriptionError: state === 'failing' ? arguments[0] : '',
            backlog: state === 'lagging' ? n * 3 : 0, backlogAgeSeconds: n, freeDiskBytes: n * 37e6,
            rejectedCommits: 0, sentBytes: n * 91e3, receivedBytes: n * 7e3, problems: [],
            notes: n === 500 ? ['The documents of Reading have new DocIDs.'] : []}};
      });
      const fleet = {name: 'farm', self: 'hub-a', description: 7, rejectedConnections: 2, time, members};
      window.there = fetch;
      fetch = async () => new Response(JSON.stringify(fleet));
      """;

  private Newcomer newcomer;
  private DefraClient node;
  private ChromeDriver browser;
  private String annsId;

  static boolean isBrowserThere() {
    return Files.isExecutable(BROWSER) && Files.isExecutable(DRIVER);
  }

  @BeforeAll
  void open(@TempDir Path home) throws Exception {
    newcomer = new Newcomer(home);
    String address = "127.0.0.1:" + newcomer.port;
    newcomer.start(
        "env DEFRA_KEYRING_SECRET=s defradb start --url "
            + address
            + " --p2paddr /ip4/127.0.0.1/tcp/0");
    node = new DefraClient(ClientSettings.anonymous("http://" + address));
    node.addSchema(
        "type User { name: String @index age: Int points: Int @crdt(type: pncounter) } type Book {"
            + " title: String pages: Int author: User }");
    annsId = create("Ann");
    create(HOSTILE);
    for (int age = 31; age < 35; age++) {
      node.graphql(
          "mutation ($id: [ID!], $age: Int) { update_User(docID: $id, input: {age: $age, points:"
              + " 2}) { _docID } }",
          Map.of("id", List.of(annsId), "age", age));
    }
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
        "--window-size=1280,800",
        "--user-data-dir=" + home.resolve("browser"));
    browser =
        new ChromeDriver(
            new ChromeDriverService.Builder().usingDriverExecutable(DRIVER.toFile()).build(),
            options);
    browser.get("http://" + address + "/");
    Files.createDirectories(PICTURES);
  }

  @AfterAll
  void close() {
    if (browser != null) {
      browser.quit();
    }
    if (newcomer != null) {
      newcomer.close();
    }
  }

  @Test
  void givenAQuery_whenRunInGraphiql_thenItsAnswerIsShown() throws Exception {
    type("{\n  User(filter: {age: {_gt: 30}}) {\n    name\n    age\n    points\n  }\n}");
    eventually(() -> see(".graphiql-response").getText().contains("\"name\": \"Ann\""));
    picture("query");
  }

  @Test
  void givenAnIntegerOfSixtyFourBits_whenShown_thenEachDigitIsItsOwn() throws Exception {
    String far = "9007199254740993";
    node.graphql("mutation { create_Book(input: {pages: " + far + "}) { _docID } }", Map.of());
    type("{ Book(filter: {pages: {_gt: 0}}) { pages } }");
    eventually(() -> see(".graphiql-response").getText().contains(far));
    go("documents/Book");
    eventually(() -> texts("td").contains(far));
  }

  @Test
  void givenSuchAnIntegerAmongTheVariables_whenRun_thenItIsRefusedAndNotRounded() {
    type(
        "query ($pages: Int) { Book(filter: {pages: {_eq: $pages}}) { pages } }",
        "{\"pages\": 9007199254740993}");
    eventually(() -> see(".graphiql-response").getText().contains("beyond 53 bits"));
  }

  /** JavaScript also considers it an integer. */
  @Test
  void givenALargeFloatAmongTheVariables_whenRun_thenItIsSent() throws Exception {
    node.addSchema("type Star { distance: Float }");
    node.graphql("mutation { create_Star(input: {distance: 1e25}) { _docID } }", Map.of());
    type(
        "query ($far: Float64) { Star(filter: {distance: {_gt: $far}}) { distance } }",
        "{\"far\": 1e24}");
    eventually(() -> see(".graphiql-response").getText().contains("1e+25"));
  }

  @Test
  void givenASubscription_whenSomethingChanges_thenItIsShown() throws Exception {
    node.addSchema("type Word { text: String }");
    type("subscription { Word { text } }");
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> { // changes before the subscription is established are not reported
              node.graphql(
                  "mutation ($text: String) { create_Word(input: {text: $text}) { _docID } }",
                  Map.of("text", "told " + System.nanoTime()));
              assertThat(see(".graphiql-response").getText()).contains("told");
            });
  }

  @Test
  void givenASchema_whenAddedInThePage_thenItsCollectionIsThere() throws Exception {
    go("collections");
    see("#sdl").sendKeys("type Shelf { label: String, books: [String!] }");
    see("button.main").click();
    eventually(() -> texts("h2").contains("Shelf"));
    assertThat(texts("h2")).contains("User", "Book");
    picture("collections");
  }

  @Test
  void givenAnInvalidSchema_whenAdded_thenTheNodesWordsAreShownUntilItIsMended() {
    go("collections");
    see("#sdl").sendKeys("type Broken {");
    see("button.main").click();
    eventually(() -> see("#fault").isDisplayed() && !see("#fault").getText().isEmpty());
    see("#sdl").sendKeys(" mended: Boolean }");
    see("button.main").click();
    eventually(() -> texts("h2").contains("Broken"));
    assertThat(see("#fault").isDisplayed()).isFalse();
  }

  @Test
  void givenNoFleet_whenItsTabIsOpened_thenThePageSaysHowToGetOne() {
    go("fleet");
    eventually(() -> texts("main p").toString().contains("defradb fleet apply"));
    assertThat(see("#fault").isDisplayed()).isFalse();
  }

  /** A script replaces the response, because a test cannot run so many nodes. */
  @Test
  void givenAThousandMembers_whenSearchedFilteredAndSorted_thenTheRightOnesComeFirst()
      throws Exception {
    browser.executeScript(THOUSAND_MEMBERS, HOSTILE);
    try {
      go("fleet");
      eventually(() -> see("#range").getText().equals("1 to 100 of 1,000"));
      assertThat(texts("button.count")).contains("1,000 members", "1 failing", "3 silent");
      assertThat(firstMember()).isEqualTo("pump-500");
      assertThat(see("td.problem").getText()).endsWith(HOSTILE);
      assertThat(browser.findElement(By.cssSelector("td.note")).getText()).endsWith("new DocIDs.");
      assertThat(browser.findElements(By.cssSelector("main img"))).isEmpty();
      picture("fleet");
      setColorScheme("dark");
      picture("fleet-dark");

      see("#next").click();
      assertThat(see("#range").getText()).isEqualTo("101 to 200 of 1,000");
      WebElement backlog = browser.findElement(By.xpath("//th/button[.='backlog']"));
      backlog.click();
      backlog.click();
      assertThat(firstMember()).isEqualTo("pump-997");
      see("button[data-state=silent]").click();
      assertThat(texts("tr.member td:first-child"))
          .containsExactly("pump-300", "pump-600", "pump-900");
      see("input[type=search]").sendKeys("SITE=north 90");
      assertThat(texts("tr.member td:first-child")).containsExactly("pump-900");
    } finally {
      setColorScheme("");
      browser.executeScript("fetch = window.there");
    }
  }

  private String firstMember() {
    return texts("tr.member:first-child td:first-child").get(0);
  }

  private void setColorScheme(String scheme) {
    browser.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  @Test
  void givenANodeThatIsGone_whenQueried_thenThePageSaysSo() {
    browser.executeScript("window.there = fetch; fetch = () => Promise.reject(new TypeError('x'))");
    try {
      go("collections");
      eventually(() -> see("#fault").getText().startsWith("The node does not answer"));
      type("{ User { name } }");
      eventually(() -> see(".graphiql-response").getText().contains("The node does not answer"));
    } finally {
      browser.executeScript("fetch = window.there");
    }
  }

  @Test
  void givenDocuments_whenListed_thenWhatTheyHoldStaysText() throws Exception {
    go("documents/User");
    eventually(() -> texts("td").contains(HOSTILE));
    assertThat(browser.getTitle()).isEqualTo("DefraDB");
    picture("documents");
  }

  @Test
  void givenALargeValue_whenListed_thenItsBeginningIsShown() throws Exception {
    create("Zed ".repeat(1000));
    go("documents/User");
    eventually(() -> texts("td").stream().anyMatch(text -> text.startsWith("Zed Zed")));
    assertThat(texts("td")).allMatch(text -> text.length() < 400);
  }

  @Test
  void givenAView_whenListed_thenItsRowsAreShownWithoutDocIds() {
    String sdl = "type Guest @materialized(if: false) { name: String }";
    browser.executeAsyncScript(
        """
        const view = JSON.stringify({ Query: 'User { name }', SDL: arguments[0] });
        const done = arguments[arguments.length - 1];
        fetch('/api/v0/view', { method: 'POST', body: view }).then(() => done());
        """,
        sdl);
    go("documents/Guest");
    eventually(() -> texts("td").contains("Ann"));
    assertThat(texts("th")).containsExactly("name");
  }

  @Test
  void givenADocument_whenItsHistoryIsShown_thenEachCommitIsANodeThatDescribesItself()
      throws Exception {
    go("history/" + annsId);
    eventually(() -> browser.findElements(By.cssSelector("g.composite")).size() == 5);
    assertThat(browser.findElements(By.cssSelector("g.commit"))).hasSize(5 + 1 + 4 + 4);
    WebElement newest = browser.findElement(By.cssSelector("g.composite"));
    newest.findElement(By.tagName("circle")).click();
    eventually(() -> texts("code").contains(newest.getDomAttribute("data-cid")));
    picture("history");

    WebElement first = browser.findElements(By.cssSelector("g.composite")).get(4);
    browser.executeScript("arguments[0].focus()", first);
    new Actions(browser).sendKeys(Keys.ENTER).perform();
    eventually(() -> texts("code").contains(first.getDomAttribute("data-cid")));
  }

  @Test
  void givenMoreCommitsThanAreDrawn_whenItsHistoryIsShown_thenTheNewestAreThere() throws Exception {
    String id = create("Old");
    String update = "u%d: update_User(docID: \"%s\", input: {age: %d, points: 1}) { _docID } ";
    var mutation = new StringBuilder("mutation { ");
    for (int age = 1; age <= 1001; age++) {
      mutation.append(update.formatted(age, id, age));
    }
    node.graphql(mutation.append("}").toString(), Map.of());
    go("history/" + id);
    eventually(() -> see(".bar").getText().contains("there are more"));
    assertThat(see("g.composite text").getDomProperty("textContent")).isEqualTo("1002");
  }

  @Test
  void givenANode_whenItsPeersAreShown_thenItSaysWhoItIs() throws Exception {
    go("peers");
    eventually(() -> texts("code").stream().anyMatch(text -> text.startsWith("12D3KooW")));
    eventually(() -> see("body").getText().contains("listens on this machine only"));
    picture("peers");
  }

  @Test
  void givenTheChangesTab_whenADocumentIsMade_thenItsCommitAppears() throws Exception {
    go("feed");
    eventually(() -> see(".bar .faint").getText().startsWith("up to"));
    String docId = create("Cid");
    eventually(
        () -> !browser.findElements(By.cssSelector("a[href='#history/" + docId + "']")).isEmpty());
    assertThat(texts("td.id, .op-create")).contains("create");
    picture("changes");
  }

  @Test
  void givenANodeThatRequiresALogin_whenTheBrowserHasAnApiKey_thenTheConsoleWorks(
      @TempDir Path home) throws Exception {
    String before = browser.getCurrentUrl();
    Identity owner = Identity.generate(KeyType.SECP256K1, new SplittableRandom(7));
    String address = "127.0.0.1:" + FreePorts.next();
    newcomer.start(
        "defradb start --store memory --no-keyring --no-p2p --require-auth --node-acp-enable true --rootdir "
            + home
            + " --url "
            + address
            + " --identity "
            + owner.privateKey().raw().toHex());
    Duration wait = Duration.ofMinutes(2);
    String token = BearerTokens.mint(owner, address, Instant.now(), BearerTokens.LIFETIME);
    try (var closed =
        new DefraClient(
            new ClientSettings(URI.create("http://" + address), () -> token, wait, wait, null))) {
      closed.addSchema("type Memo { text: String }");
      closed.graphql("mutation { create_Memo(input: {text: \"for staff\"}) { text } }", Map.of());
      closed.call("PUT", "/roles/staff", "{\"read\":[\"Memo\"]}".getBytes(StandardCharsets.UTF_8));
      byte[] request = "{\"name\":\"ann\",\"roles\":[\"staff\"]}".getBytes(StandardCharsets.UTF_8);
      String key = closed.call("POST", "/api-keys", request).get("key").asText();

      browser.get(
          "http://ann:" + key + "@" + address + "/openapi.json"); // as if typed in the dialog
      browser.get("http://" + address + "/#documents/Memo");

      eventually(() -> String.join(" ", texts("td")).contains("for staff"));
    } finally {
      browser.get(before);
    }
  }

  private String create(String name) throws InterruptedException {
    return node.graphql(
            "mutation ($name: String) { create_User(input: {name: $name}) { _docID } }",
            Map.of("name", name))
        .path("create_User")
        .path(0)
        .path("_docID")
        .asText();
  }

  /**
   * Opens a tab. Its content is new when the method returns, so that nothing of the previous tab is
   * found.
   */
  private void go(String tab) {
    browser.executeScript(
        "history.replaceState(null, '', arguments[0]); dispatchEvent(new Event('hashchange'))",
        "#" + tab);
  }

  private void type(String request) {
    type(request, "");
  }

  /** Enters a request into GraphiQL and runs it. */
  private void type(String request, String variables) {
    go("query");
    fill(".graphiql-query-editor .CodeMirror", request);
    fill(".graphiql-editor-tool .CodeMirror", variables);
    see(".graphiql-execute-button").click();
  }

  private void fill(String editor, String text) {
    see(editor);
    browser.executeScript(
        "document.querySelector(arguments[0]).CodeMirror.setValue(arguments[1])", editor, text);
  }

  private WebElement see(String selector) {
    return waiting().until(driver -> driver.findElement(By.cssSelector(selector)));
  }

  /** Returns the texts of the matching elements. Repeated if the page changes meanwhile. */
  private List<String> texts(String selector) {
    return waiting()
        .until(
            driver ->
                driver.findElements(By.cssSelector(selector)).stream()
                    .map(WebElement::getText)
                    .toList());
  }

  private void eventually(BooleanSupplier condition) {
    waiting().until(driver -> condition.getAsBoolean());
  }

  private WebDriverWait waiting() {
    var wait = new WebDriverWait(browser, Duration.ofMinutes(2), Duration.ofMillis(50));
    wait.ignoring(StaleElementReferenceException.class);
    return wait;
  }

  private void picture(String name) throws Exception {
    Files.write(PICTURES.resolve(name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
  }
}
