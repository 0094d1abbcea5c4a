package io.defradb.fleet;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Says whether an operation may strand writes that a member has not delivered. An operation that
 * lacks a required confirmation throws {@code STRANDS_DATA} and changes nothing.
 */
@PublicApi
public enum Confirmation {
  /** The operation proceeds only if the hub can rule out that it strands writes. */
  REQUIRED_IF_POSSIBLE,
  /** The operation proceeds unless the hub knows of writes that it would strand. */
  REQUIRED_IF_KNOWN,
  /** The operation proceeds. */
  GIVEN;

  private static final int NAMED_MAX = 5;

  /** Throws {@code STRANDS_DATA} unless an operation with these effects may proceed. */
  public void check(List<Stranding> strandings) {
    List<String> unconfirmed =
        strandings.stream()
            .filter(
                it -> this == REQUIRED_IF_POSSIBLE || (this == REQUIRED_IF_KNOWN && it.isKnown()))
            .map(Stranding::message)
            .toList();
    if (!unconfirmed.isEmpty()) {
      throw new DefraException(
          ErrorCode.STRANDS_DATA,
          unconfirmed.stream().limit(NAMED_MAX).collect(Collectors.joining(" "))
              + (unconfirmed.size() > NAMED_MAX
                  ? " " + (unconfirmed.size() - NAMED_MAX) + " more members are affected."
                  : "")
              + " Nothing was changed. Wait until the backlog has arrived, or confirm with --yes (in HTTP: confirm)");
    }
  }
}
