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

/** Reports arrive with their accounts, and within their bounds. */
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
            null,
            100);
    return new MemberReport(
        "1", 1, "", 0, Duration.ZERO, -1, 0, 0, 0, problems, List.of(), account);
  }

  private static MemberReport transfer(MemberReport report) {
    return ReportCodec.decode(Fields.decode(ReportCodec.encode(report).encode()));
  }

  @Test
  void givenAnEntry_thenAHubGetsItWithItsId() {
    MemberReport report = report(List.of(), List.of(ENTRY));

    assertThat(transfer(report)).isEqualTo(report);
  }

  @Test
  void givenNothingToReport_thenTheAccountHasNoBytes() {
    assertThat(ReportCodec.encode(MemberAccount.EMPTY).length()).isZero();
    assertThat(transfer(report(List.of(), List.of())).account()).isEqualTo(MemberAccount.EMPTY);
  }

  @Test
  void givenAProblemThatRepeatsTheAccount_whenDecoded_thenOnlyTheAccountHasIt() {
    String repeated =
        "writes are withheld or lost; `defradb fleet status` on the member lists them";

    assertThat(transfer(report(List.of(repeated), List.of(ENTRY))))
        .isEqualTo(report(List.of(), List.of(ENTRY)));
  }

  @Test
  void givenTooManyProblems_whenPassedFromHubToHub_thenTheLastLineCountsTheRest() {
    List<String> problems = IntStream.range(0, 20).mapToObj(i -> "problem " + i).toList();

    MemberReport passed = transfer(transfer(report(problems, List.of(ENTRY))));

    assertThat(passed.problems()).hasSize(8).last().asString().startsWith("and 13 more");
  }
}
