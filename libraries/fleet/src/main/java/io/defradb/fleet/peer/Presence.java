package io.defradb.fleet.peer;

import io.defradb.fleet.signed.Fields;
import java.time.Duration;
import java.time.Instant;

/**
 * The connection of a device to one hub, with times by that hub's clock.
 *
 * @param instance a random number that the device's process has chosen at its start
 * @param heard the time of the last message
 * @param isCloned whether two processes are connected to that hub with the device's key
 * @param isCongested whether the device's reports wait behind other data, and may be outdated
 */
public record Presence(
    String hub,
    long instance,
    Instant since,
    Instant heard,
    boolean isCloned,
    boolean isCongested) {
  /** The difference between the clocks of hubs that causes no false alarm. */
  static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

  /**
   * Returns whether two processes were running at the same time. The stale connection of a
   * restarted device does not count, because it has carried no message since the restart.
   */
  public boolean overlaps(Presence other) {
    return instance != other.instance
        && heard.isAfter(other.since.plus(CLOCK_MARGIN))
        && other.heard.isAfter(since.plus(CLOCK_MARGIN));
  }

  static Presence of(Fields fields) {
    return new Presence(
        fields.text("hub"),
        fields.number("instance"),
        fields.time("since"),
        fields.time("heard"),
        fields.isSet("isCloned"),
        fields.isSet("isCongested"));
  }

  Fields toFields() {
    return new Fields()
        .put("hub", hub)
        .put("instance", instance)
        .put("since", since)
        .put("heard", heard)
        .put("isCloned", isCloned)
        .put("isCongested", isCongested ? true : null);
  }
}
