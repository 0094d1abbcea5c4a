package io.defradb.connect.source.offset;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The IDs under which the source publishes feeds that have reused sequence numbers. After the nth
 * such event, the feed {@code f} is published as {@code f-n}. All tasks thus derive the same ID.
 * The text lists the latest ID of each feed.
 *
 * @param generations n by the node's feed ID
 */
public record DerivedFeeds(SortedMap<String, Integer> generations) {
  public static final DerivedFeeds NONE = new DerivedFeeds(new TreeMap<>());

  private static final int FEEDS_MAX = 32;
  private static final Pattern ID = Pattern.compile("(.+)-([1-9]\\d{0,3})");

  public DerivedFeeds {
    generations = Collections.unmodifiableSortedMap(new TreeMap<>(generations));
  }

  /** Returns how often a feed has reused sequence numbers. */
  public int generation(String feedId) {
    return generations.getOrDefault(feedId, 0);
  }

  public String publishedId(String feedId) {
    return id(feedId, generation(feedId));
  }

  /** Returns all IDs under which a feed was published, the current one last. */
  public List<String> publishedIds(String feedId) {
    return IntStream.rangeClosed(0, generation(feedId)).mapToObj(n -> id(feedId, n)).toList();
  }

  /** Returns the node's ID of a feed that was published under this ID. */
  public static String nodeFeedId(String publishedId) {
    Matcher parts = ID.matcher(publishedId);
    return parts.matches() ? parts.group(1) : publishedId;
  }

  private static String id(String feedId, int generation) {
    return generation == 0 ? feedId : feedId + "-" + generation;
  }

  /** Returns the IDs after a feed has reused sequence numbers once more. */
  public DerivedFeeds next(String feedId) {
    SortedMap<String, Integer> more = new TreeMap<>(generations);
    more.remove(feedId);
    while (more.size() >= FEEDS_MAX) {
      more.remove(more.firstKey());
    }
    more.put(feedId, generation(feedId) + 1);
    return new DerivedFeeds(more);
  }

  /** Returns the latest ID of each feed that either has. */
  public DerivedFeeds merge(DerivedFeeds other) {
    SortedMap<String, Integer> both = new TreeMap<>(generations);
    other.generations.forEach((feedId, generation) -> both.merge(feedId, generation, Math::max));
    return new DerivedFeeds(both);
  }

  public String toText() {
    return String.join(",", generations.keySet().stream().map(this::publishedId).toList());
  }

  /** Parses the text. Throws {@code IllegalArgumentException} with the reason. */
  public static DerivedFeeds parse(String text) {
    SortedMap<String, Integer> generations = new TreeMap<>();
    for (String id : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      Matcher parts = ID.matcher(id);
      if (!parts.matches()) {
        throw new IllegalArgumentException("derived feeds are written feedId-n");
      }
      generations.put(parts.group(1), Integer.valueOf(parts.group(2)));
    }
    return new DerivedFeeds(generations);
  }
}
