package io.defradb.system.tiers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * The results of JUnit runs, read from files in the Open Test Reporting format.
 *
 * @param times the duration of each top-level test class that JUnit has reported, by its name
 * @param skipped the classes, methods and invocations that were disabled or ended by an assumption
 * @param incomplete the files whose JVM has not finished them
 */
record JunitReport(
    Map<String, Duration> times,
    List<Outcome> skipped,
    List<Outcome> failed,
    List<Path> incomplete) {

  /**
   * A test that has not passed.
   *
   * @param testClass the qualified name of its top-level class; empty for a failure of the engine
   * @param message the reason, or the first lines of the exception
   */
  record Outcome(String testClass, String displayName, String message) {
    @Override
    public String toString() {
      return testClass + " > " + displayName + ": " + message;
    }
  }

  private record Started(String testClass, boolean isTopLevelClass, String name, Instant time) {}

  /** Reads all reports below a folder. A missing folder has no results. */
  static JunitReport read(Path folder) throws IOException {
    var report =
        new JunitReport(new HashMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    if (!Files.isDirectory(folder)) {
      return report;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> it.endsWith("open-test-report.xml")).toList()) {
        try {
          report.add(
              DocumentBuilderFactory.newDefaultNSInstance()
                  .newDocumentBuilder()
                  .parse(file.toFile()));
        } catch (SAXException truncated) {
          report.incomplete.add(file);
        } catch (ParserConfigurationException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    return report;
  }

  private void add(Document events) {
    Map<String, Started> started = new HashMap<>();
    for (Element event : descendants(events.getDocumentElement(), "started")) {
      started.put(event.getAttribute("id"), started(event, started));
    }
    for (Element event : descendants(events.getDocumentElement(), "finished")) {
      Started start = started.get(event.getAttribute("id"));
      if (start.isTopLevelClass) {
        times.merge(start.testClass, Duration.between(start.time, time(event)), Duration::plus);
      }
      Element result = descendants(event, "result").get(0);
      String status = result.getAttribute("status");
      if (!status.equals("SUCCESSFUL")) {
        boolean isSkipped = status.equals("SKIPPED") || status.equals("ABORTED");
        (isSkipped ? skipped : failed)
            .add(new Outcome(start.testClass, start.name, message(result)));
      }
    }
  }

  private static Started started(Element event, Map<String, Started> earlier) {
    Started parent = earlier.get(event.getAttribute("parentId"));
    String name = event.getAttribute("name");
    if (parent != null && !parent.testClass.isEmpty()) {
      return new Started(parent.testClass, false, name, time(event));
    }
    List<Element> source = descendants(event, "classSource");
    String testClass = source.isEmpty() ? "" : source.get(0).getAttribute("className");
    return new Started(testClass, !source.isEmpty(), name, time(event));
  }

  /** Returns the text of a result on one line, without the stack frames. */
  private static String message(Element result) {
    return result.getTextContent().split("\n\tat ", 2)[0].strip().replaceAll("\\s+", " ");
  }

  private static Instant time(Element event) {
    return Instant.parse(event.getAttribute("time"));
  }

  private static List<Element> descendants(Element parent, String name) {
    NodeList nodes = parent.getElementsByTagNameNS("*", name);
    int count = nodes.getLength();
    List<Element> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add((Element) nodes.item(i));
    }
    return elements;
  }
}
