package io.defradb.cli.client;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.text.ControlCharacters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of {@code defradb fleet} against a server with fixed responses. */
@Tag("slow")
class FleetCommandsTest {
  private static final String STATUS =
      """
      {"name":"farm","self":"hub-a","description":3,"hasKey":true,"rejectedConnections":1,
       "time":"2026-01-04T00:00:00Z","members":[
       {"name":"new","role":"device","labels":{},"state":"silent","hub":"","lastContact":null,
        "report":null},
       {"name":"pump","role":"device","labels":{"site":"north"},"state":"failing","hub":"hub-a",
        "lastContact":"2026-01-03T23:55:00Z","report":{"version":"1\\u001b[2J\\n","description":2,
        "descriptionError":"disk\\rfull\\u202e","backlog":12,"backlogAgeSeconds":9000,
        "freeDiskBytes":1500000000,"rejectedCommits":4,"sentBytes":999,"receivedBytes":999999,
        "problems":[]}}]}
      """;
  private static final Map<String, String> RESPONSES =
      Map.of(
          "status", STATUS,
          "plan", "{\"fleet\":\"farm\",\"number\":4,\"steps\":[\"Add the type Note\"]}",
          "invite", "{\"token\":\"secret\",\"role\":\"device\",\"uses\":2,\"expiry\":\"soon\"}",
          "key/export", "{\"key\":\"the-key\"}");

  private static final String STRANDS =
      "{\"error\":\"pump has a backlog\",\"code\":\"STRANDS_DATA\"}";

  @TempDir Path folder;

  /** The number of further requests without a confirmation that the server rejects. */
  private final AtomicInteger strandingRequests = new AtomicInteger();

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Map<String, String> responses = new ConcurrentHashMap<>(RESPONSES);
  private HttpServer server;

  private record Ran(int exit, String out, String err) {}

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/api/v0/fleet/",
        exchange -> {
          String target = exchange.getRequestURI().toString().replace("/api/v0/fleet/", "");
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          requests.add(target + " " + body);
          boolean strands = !body.contains("confirm") && strandingRequests.getAndDecrement() > 0;
          exchange.sendResponseHeaders(strands ? 400 : 200, 0);
          exchange
              .getResponseBody()
              .write((strands ? STRANDS : responses.getOrDefault(target, "")).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    Files.writeString(folder.resolve("fleet.yaml"), "name: färm\r\n", UTF_16);
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  private Ran run(String line) {
    return run(FleetGroup.group(), "", line);
  }

  private Ran runOnTerminal(String reply, String line) {
    return run(
        new Group(
            "fleet",
            "",
            () ->
                List.of(
                    AcknowledgeCommands.ofMember(() -> true),
                    FleetApplyCommand.command(() -> true),
                    FleetMemberCommands.revoke(() -> true))),
        reply,
        line);
  }

  private Ran run(Group fleet, String input, String line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var console =
        new Console(
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            Map.of("HOME", folder.toString()),
            folder);
    var words = new ArrayList<>(List.of(("fleet " + line).split(" ")));
    words.add("--url=127.0.0.1:" + server.getAddress().getPort());
    var root = new Group("defradb", "", List.of(Flag.text("url", "")), () -> List.of(fleet));
    int exit = new Dispatcher(root).run(console, words.toArray(String[]::new));
    return new Ran(exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"equal, 0", "different, 1", "unverified, 2"})
  void givenTheResultOfACheck_thenItIsPrintedAndDecidesTheExitCode(String result, int exit) {
    responses.put(
        "check",
        """
        {"result":"%s","counts":{"lost":0,"missing":3},"repaired":1,"comparisons":[
         {"member":"pump","hub":"hub-a","collection":"Note","documents":9,"result":"different",
          "counts":{"lost":0,"missing":3},"repaired":1,
          "findings":[{"docId":"bae-1","kind":"missing","at":["hub-a"],"detail":"a\\nb"}],
          "unverified":[{"cause":"failed","detail":"a reason"}]}]}
        """
            .formatted(result));

    Ran ran = run("check --repair --member pump --label site=north -c Note --limit 1");

    assertThat(ran.exit()).isEqualTo(exit);
    assertThat(ran.out().lines())
        .containsExactly(
            "pump and hub-a, Note: different (documents: 9, missing: 3, repaired: 1)",
            "  bae-1  missing at hub-a: " + ControlCharacters.escape("a\nb"),
            "  and 2 more; --limit lists them",
            "  not verified: a reason",
            "See docs/reference/status.md#missing",
            "See docs/reference/status.md#failed",
            "Comparisons: 1 different. Documents missing: 3, repaired: 1.");
    assertThat(requests)
        .containsExactly(
            "check {\"members\":[\"pump\"],\"labels\":{\"site\":\"north\"},"
                + "\"collections\":[\"Note\"],\"repair\":true,\"limit\":1}");
  }

  @Test
  void givenACheckWithoutDocIdsAndWithAnAbsentHub_thenItSaysWhereToListThemAndWarns() {
    responses.put(
        "check",
        """
        {"result":"different","counts":{"lost":2},"absentHubs":["hub-c"],"comparisons":[
         {"member":"pump","hub":"hub-b","collection":"Note","result":"different","counts":{"lost":2}}]}
        """);

    assertThat(run("check").out().lines())
        .containsExactly(
            "pump and hub-b, Note: different (lost: 2)",
            "  to list them, check only this member at hub-b, with a --limit above 0",
            "Warning: hub-c has not joined or is revoked, so it keeps no copy.",
            "Comparisons: 1 different. Documents lost: 2.");
  }

  @Test
  void givenACheckThatTheNodeRejects_thenItsExitCodeIsNotThatOfADifference() {
    strandingRequests.set(1);

    assertThat(run("check").exit()).isEqualTo(2);
  }

  @Test
  void givenNoTerminal_whenAFileInUtf16IsApplied_thenThePlanIsShownAndAppliedByItsNumber() {
    assertThat(run("apply fleet.yaml").out())
        .isEqualTo(
            "Plan for description 4 of fleet farm:\n  Add the type Note\nApplied description 4.\n");
    assertThat(requests).containsExactly("plan name: färm\r\n", "apply?number=4 name: färm\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "y,  apply fleet.yaml,           0, true",
    "'', apply fleet.yaml --yes,     0, true",
    "'', apply fleet.yaml,           1, false",
    "no, apply fleet.yaml,           1, false",
    "y,  apply fleet.yaml --dry-run, 0, false"
  })
  void givenATerminal_whenApplied_thenOnlyAConfirmedPlanIsSent(
      String reply, String line, int exit, boolean isApplied) {
    Ran ran = runOnTerminal(reply, line);

    assertThat(ran.exit()).isEqualTo(exit);
    assertThat(ran.out()).contains("Add the type Note");
    assertThat(requests.stream().anyMatch(it -> it.startsWith("apply"))).isEqualTo(isApplied);
  }

  @ParameterizedTest
  @CsvSource({
    "false, '', revoke pump,           1, 1",
    "false, '', revoke pump --yes,     0, 1",
    "false, '', revoke pump --wait 1m, 0, 2",
    "true,  no, revoke pump,           1, 1",
    "true,  y,  revoke pump,           0, 2"
  })
  void givenABacklog_whenRevoking_thenTheCommandNeedsAConfirmationOrWaits(
      boolean isTerminal, String reply, String line, int exit, int sent) {
    strandingRequests.set(1);

    Ran ran = isTerminal ? runOnTerminal(reply, line) : run(line);

    assertThat(ran.exit()).isEqualTo(exit);
    assertThat(requests).hasSize(sent);
    assertThat(ran.err().contains("pump has a backlog")).isEqualTo(isTerminal || exit == 1);
    assertThat(requests.get(0).contains("strict")).isEqualTo(isTerminal || line.contains("wait"));
  }

  @Test
  void givenAnUnknownBacklog_whenAScriptChangesTheDevice_thenItIsWarned() {
    responses.put("change", "{\"strandings\":[{\"message\":\"pump is silent.\"}]}");

    Ran ran = run("change pump --label site=south --remove-label shift");

    assertThat(ran).isEqualTo(new Ran(0, "Changed pump.\n", "Warning: pump is silent.\n"));
    assertThat(requests.get(0)).contains("{\"site\":\"south\"},\"removeLabels\":[\"shift\"]");
  }

  @Test
  void givenAnInvitation_thenOnlyItsTokenIsOnStandardOutput() {
    Ran ran = run("invite --label site=north --label note=a=b --uses 2 --expires 1d12h");

    assertThat(ran.out()).isEqualTo("secret\n");
    assertThat(ran.err()).contains("2 members", "until soon");
    assertThat(requests.get(0))
        .contains("{\"site\":\"north\",\"note\":\"a=b\"},\"uses\":2,\"lifetimeSeconds\":129600");
  }

  @ParameterizedTest
  @CsvSource({
    "invite --label north,           --label must be name=value",
    "invite --label a=1 --label a=2, --label names a twice",
    "invite --expires 24,            --expires must be a time",
    "invite --expires 0h,            --expires must be a time",
    "status --state away,            --state must be one of",
    "apply missing.yaml,             open missing.yaml: no such file"
  })
  void givenInvalidInput_thenTheErrorNamesItAndNothingIsSent(String line, String error) {
    Ran ran = run(line);

    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains(error);
    assertThat(requests).isEmpty();
  }

  @Test
  void givenANodeThatHasNotJoinedYet_whenShown_thenItSaysSoAndNamesTheCause() {
    responses.put(
        "status", "{\"name\":\"\",\"members\":[{\"report\":{\"problems\":[\"no hub\"]}}]}");

    assertThat(run("status").out().lines())
        .containsExactly("This node has not joined its fleet yet.", "no hub");
  }

  @Test
  void givenADeviceWithoutAHub_whenItShowsItself_thenItsLastContactIsUnknown() {
    responses.put(
        "status",
        """
        {"name":"farm","self":"pump","time":"2026-01-01T00:00:00Z",
         "members":[{"name":"pump","role":"device","state":"silent","report":{"backlog":4}}]}
        """);

    assertThat(run("status").out().replaceAll(" +", " ")).contains("pump device silent - ");
  }

  @Test
  void givenReportsWithControlCharacters_whenShown_thenEachMemberHasOneHarmlessRow() {
    assertThat(run("status").out().replaceAll(" +", " ").lines())
        .containsExactly(
            "Fleet farm, description 3, seen from hub-a (has the key): 1 failing, 1 silent;"
                + " rejected connections: 1",
            "",
            "NAME ROLE STATE CONTACT HUB VERSION DESCRIPTION BACKLOG AGE WITHHELD LOST FREE REJECTED SENT"
                + " RECEIVED LABELS",
            "new device silent never - - - - - - - - - - - -",
            "pump device failing 5m hub-a 1\\u001b[2J\\n 2 12 2h ? ? 1.5GB 4 999B 1.0MB site=north",
            "",
            "pump: cannot apply the description: disk\\rfull\\u202e",
            "",
            "See docs/reference/status.md#silent",
            "See docs/reference/status.md#failing");
  }

  @Test
  void givenFilters_whenTheStatusIsShown_thenOnlyMatchingMembersAreListed() throws IOException {
    assertThat(run("status --state silent,ok").out()).contains("new").doesNotContain("pump");
    String json = run("status --json --label site=north").out();
    assertThat(NodeCall.parse(json.getBytes(UTF_8)).get("members").findValuesAsText("name"))
        .containsExactly("pump");
  }

  @Test
  void givenAnExportWithRemoval_thenThePrivateFileIsWhatTheHubIsShown() throws IOException {
    assertThat(run("key export fleet.key").exit()).isZero();
    assertThat(run("key export fleet.key --remove").exit()).isZero();

    Path file = folder.resolve("fleet.key");
    assertThat(file).hasContent("the-key\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(requests).endsWith("key/remove {\"key\":\"the-key\\n\"}");
  }

  @Test
  void givenAFileThatCannotTakeTheKey_whenExportedWithRemoval_thenTheHubKeepsIt()
      throws IOException {
    Files.writeString(folder.resolve("old.key"), "another key");

    assertThat(run("key export old.key --remove").err()).contains("is not overwritten");
    assertThat(run("key export missing/fleet.key --remove").err()).contains("no such file");

    assertThat(folder.resolve("old.key")).hasContent("another key");
    assertThat(requests).noneMatch(request -> request.startsWith("key/remove"));
  }

  @Test
  void givenAMembersEntries_whenAcknowledged_thenOnlyThoseShownOrNamedAreSentAfterAConfirmation() {
    responses.put(
        "status",
        """
        {"members":[{"name":"pump","report":{"account":{
         "entries":[{"id":"a1","text":"3 are lost"}],"warnings":[{"id":"b2","text":"a conflict"}]}}}]}\
        """);

    assertThat(run("acknowledge pump").err()).contains("--yes");
    assertThat(runOnTerminal("n\n", "acknowledge pump").exit()).isOne();
    assertThat(run("acknowledge other --yes").err()).contains("no member with this name");
    assertThat(runOnTerminal("y\n", "acknowledge pump").out()).contains("[a1] 3 are lost", "[b2]");
    assertThat(run("acknowledge pump b2").out()).doesNotContain("a1");

    assertThat(requests)
        .filteredOn(request -> request.startsWith("acknowledge"))
        .containsExactly(
            "acknowledge {\"name\":\"pump\",\"entries\":[\"a1\",\"b2\"]}",
            "acknowledge {\"name\":\"pump\",\"entries\":[\"b2\"]}");
  }
}
