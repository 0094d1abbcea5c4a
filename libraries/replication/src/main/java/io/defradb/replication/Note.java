package io.defradb.replication;

import java.util.Locale;

/** The causes of the warnings that concern only this node. A constant is never renamed. */
public enum Note implements WarningCause {
  AFTER_REVOCATION,
  DROPPED_COMMITS,
  ERASURE_REJECTED,
  KEY_FORGOTTEN,
  KEY_UNCHECKED,
  NOT_FETCHED,
  NOT_PUSHED_AGAIN,
  PUSHED_AGAIN,
  RIGHTS_CLOSED,
  RIGHTS_DEFERRED,
  RIGHTS_OPENS_FIELD,
  RIGHTS_OTHER_OWNER,
  RIGHTS_PUBLIC,
  RIGHTS_PUBLIC_HERE,
  RIGHTS_REVOKED_ELSEWHERE,
  RIGHTS_STORED,
  RIGHTS_TOO_LARGE,
  RIGHTS_UNTRUSTED;

  @Override
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  @Override
  public boolean isLasting() {
    return switch (this) {
      case ERASURE_REJECTED, KEY_UNCHECKED, RIGHTS_CLOSED, RIGHTS_DEFERRED -> false;
      default -> true;
    };
  }
}
