package io.defradb.fleet;

import io.defradb.api.PublicApi;
import io.defradb.replication.CheckReport;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of comparing what the members of a fleet hold.
 *
 * @param comparisons sorted by member, hub and collection
 * @param absentHubs the hubs of the description that have not joined or are revoked. They are no
 *     members, so they do not change the result
 */
@PublicApi
public record FleetCheck(List<Comparison> comparisons, List<String> absentHubs) {

  /** The summary of one or more comparisons. The last constant that applies is reported. */
  public enum Result {
    /**
     * Nothing differs, apart from changes on their way and documents whose markers have expired.
     */
    EQUAL,
    /** Nothing is known to differ, but some documents could not be compared. */
    UNVERIFIED,
    DIFFERENT;

    /** Returns the name in lower case. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Selects what is checked.
   *
   * @param members names; empty = all
   * @param labels only members with all these labels
   * @param collections names; empty = all
   * @param isRepair whether to transfer what a member lacks
   * @param listedMax maximum number of documents that each comparison names
   */
  public record Request(
      List<String> members,
      Map<String, String> labels,
      List<String> collections,
      boolean isRepair,
      int listedMax) {

    /** The usual value of {@link #listedMax}. */
    public static final int LISTED = 20;

    /** Checks everything, and changes nothing. */
    public static final Request ALL = new Request(List.of(), Map.of(), List.of(), false, LISTED);

    /** Copies the collections. */
    public Request {
      members = List.copyOf(members);
      labels = Map.copyOf(labels);
      collections = List.copyOf(collections);
    }

    /** Returns this request with repairs. */
    public Request repairing() {
      return new Request(members, labels, collections, true, listedMax);
    }
  }

  /**
   * The comparison of one collection between a member and a hub.
   *
   * @param hub its name; empty if the member was not compared with any
   * @param report in which "here" is the member, and "there" the hub
   */
  public record Comparison(String member, String hub, CheckReport report) {

    /** Returns the summary of the report. */
    public Result result() {
      if (report.hasDifferences()) {
        return Result.DIFFERENT;
      }
      // Expired markers are the normal state of an old member, and only limit the extent.
      return report.unverified().stream()
              .allMatch(it -> it.cause() == CheckReport.Unverified.Cause.EXPIRED_MARKERS)
          ? Result.EQUAL
          : Result.UNVERIFIED;
    }
  }

  /** Sorts the comparisons. */
  public FleetCheck {
    absentHubs = List.copyOf(absentHubs);
    comparisons =
        comparisons.stream()
            .sorted(
                Comparator.comparing(Comparison::member)
                    .thenComparing(Comparison::hub)
                    .thenComparing(it -> it.report.collection()))
            .toList();
  }

  /** Returns the summary of all comparisons. */
  public Result result() {
    return comparisons.stream()
        .map(Comparison::result)
        .max(Comparator.naturalOrder())
        .orElse(Result.EQUAL);
  }

  /** Returns the number of findings of a kind. A document counts once for each comparison. */
  public long count(CheckReport.Kind kind) {
    return comparisons.stream().mapToLong(it -> it.report.count(kind)).sum();
  }

  /** Returns the number of repairs. */
  public long repaired() {
    return comparisons.stream().mapToLong(it -> it.report.repaired()).sum();
  }
}
