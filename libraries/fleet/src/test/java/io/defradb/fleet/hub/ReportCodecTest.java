package io.defradb.fleet.hub;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.account.AccountEntry;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Fields;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reports between releases with and without accounts. */
class ReportCodecTest {
  private static final AccountEntry ENTRY =
      new AccountEntry(AccountEntry.State.LOST, "newer_reason", "Part", 7, List.of("bae-1"), 12);

  private static MemberReport report(List<String> problems, List<AccountEntry> entries) {
    var account =
        new MemberAccount(
            entries,
            List.of(),
            0,
            0,
            Duration.ZERO,
            "",
            List.of(),
            0,
            List.of(),
            false,
            List.of(),
            null);
    return new MemberReport(
        "1", 1, "", 0, Duration.ZERO, -1, 0, 0, 0, problems, List.of(), account);
  }

  private static MemberReport transfer(MemberReport report) {
    return ReportCodec.decode(Fields.decode(ReportCodec.encode(report).encode()));
  }

  @Test
  void givenAnEntry_thenAHubGetsItWithItsIdAndAnOlderHubGetsAProblem() {
    MemberReport report = report(List.of(), List.of(ENTRY));

    assertThat(transfer(report)).isEqualTo(report);
    assertThat(ReportCodec.encode(report).list("p", String.class))
        .singleElement()
        .asString()
        .contains("withheld or lost");
  }

  @Test
  void givenNothingToReport_thenTheAccountCostsThreeBytesAndDiffersFromNone() {
    var old = new MemberReport("1", 1, "", 0, Duration.ZERO, -1, 0, 0, 0, List.of(), List.of());
    MemberReport report = report(List.of(), List.of());

    assertThat(transfer(old).account()).isNull();
    assertThat(transfer(report).account()).isNotNull();
    assertThat(ReportCodec.encode(report).encode().length())
        .isEqualTo(ReportCodec.encode(old).encode().length() + 3);
  }

  @ParameterizedTest
  @CsvSource({"0.2.0,false,0.2.0", "0.2.0,true,0.3.0", "0.4.0,true,0.4.0", "0.4.0,false,0.4.0"})
  void givenAReportedVersion_whenDecoded_thenTheAccountTellsReleasesWithOneNumberApart(
      String reported, boolean hasAccount, String release) {
    MemberAccount account = hasAccount ? report(List.of(), List.of()).account() : null;
    var report =
        new MemberReport(
            reported, 1, "", 0, Duration.ZERO, -1, 0, 0, 0, List.of(), List.of(), account);

    assertThat(transfer(report).version()).isEqualTo(release);
  }

  @Test
  void givenTooManyProblems_whenPassedFromHubToHub_thenTheLastLineCountsTheRest() {
    List<String> problems = IntStream.range(0, 20).mapToObj(i -> "problem " + i).toList();

    MemberReport passed = transfer(transfer(report(problems, List.of(ENTRY))));

    assertThat(passed.problems()).hasSize(8).last().asString().startsWith("and 13 more");
  }
}
