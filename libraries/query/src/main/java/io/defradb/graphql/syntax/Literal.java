package io.defradb.graphql.syntax;

import io.defradb.text.Quotation;
import java.util.List;

/**
 * A value literal in the GraphQL syntax tree, such as a number, a string, an enum value, a list or
 * an object. {@code toString} formats it as in error messages.
 */
public sealed interface Literal {

  Literal NULL = new Null();
  Literal TRUE = new Bool(true);
  Literal FALSE = new Bool(false);

  /** An integer with any number of digits. */
  record Int(String digits) implements Literal {
    @Override
    public String toString() {
      return digits;
    }
  }

  @SuppressWarnings("JavaLangClash") // the grammar's name
  record Float(String digits) implements Literal {
    @Override
    public String toString() {
      return digits;
    }
  }

  record Text(String value) implements Literal {
    @Override
    public String toString() {
      return Quotation.of(value);
    }
  }

  record Bool(boolean value) implements Literal {
    @Override
    public String toString() {
      return Boolean.toString(value);
    }
  }

  record Null() implements Literal {
    @Override
    public String toString() {
      return "<nil>";
    }
  }

  /** An unquoted word: an enum value, or a string in JSON. */
  record EnumValue(String name) implements Literal {
    @Override
    public String toString() {
      return name;
    }
  }

  record ListValue(List<Literal> values) implements Literal {
    public ListValue {
      values = List.copyOf(values);
    }

    @Override
    public String toString() {
      return values.toString();
    }
  }

  record ObjectValue(List<Member> members) implements Literal {
    public ObjectValue {
      members = List.copyOf(members);
    }

    @Override
    public String toString() {
      String list = members.toString();
      return "{" + list.substring(1, list.length() - 1) + "}";
    }
  }

  record Member(String name, Literal value) {
    @Override
    public String toString() {
      return name + ": " + value;
    }
  }

  record Variable(String name) implements Literal {
    @Override
    public String toString() {
      return "$" + name;
    }
  }
}
