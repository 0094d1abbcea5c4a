package io.defradb.acp;

/** A policy with permissions for the fields of employees, and the directives that use it. */
public final class StaffPolicy {
  public static final String POLICY =
      """
      name: staff
      resources:
        employee:
          permissions:
            read: {expr: owner + colleague + auditor + hr}
            update: {expr: owner + colleague + auditor + hr}
            delete: {expr: owner + colleague}
            read_pay: {expr: owner + auditor}
            set_pay: {expr: owner + hr}
          relations:
            owner: {types: [actor]}
            colleague: {types: [actor]}
            auditor: {types: [actor]}
            hr: {types: [actor]}
      """;
  public static final String LINK = "@policy(id: 'POLICY', resource: 'employee')";
  public static final String SECRET = "@permission(read: 'read_pay', update: 'set_pay')";

  private StaffPolicy() {}
}
