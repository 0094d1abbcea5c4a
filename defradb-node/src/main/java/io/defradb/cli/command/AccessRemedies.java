package io.defradb.cli.command;

/**
 * Adds a command's remedies to errors of access control, which must keep the words of the Go node.
 *
 * @param forPolicy for a policy that the node lacks
 * @param forIdentity for a policy without a creator
 * @param forDisabled for a node without access control of documents
 */
public record AccessRemedies(String forPolicy, String forIdentity, String forDisabled) {
  /** Returns the error with its remedy in a second line, or unchanged if it has none. */
  public String addTo(String error) {
    if (error.contains("policyID specified does not exist")) {
      return error + "\n" + forPolicy;
    }
    if (error.contains("policy creator can not be empty")) {
      return error + "\n" + forIdentity;
    }
    boolean isDisabled = error.contains("without acp") || error.contains("ACP not available");
    return isDisabled ? error + "\n" + forDisabled : error;
  }
}
