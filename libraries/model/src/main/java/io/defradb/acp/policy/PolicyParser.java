package io.defradb.acp.policy;

/**
 * Parses the text of an access control policy, as a user wrote it, into a draft that is not yet
 * validated. Safe for use by many threads.
 */
@FunctionalInterface
public interface PolicyParser {
  /**
   * Parses a policy without validating it.
   *
   * @throws io.defradb.error.DefraException INVALID_ARGUMENT
   */
  PolicyDraft parse(String text);
}
