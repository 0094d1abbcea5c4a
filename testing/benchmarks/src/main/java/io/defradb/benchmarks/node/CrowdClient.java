package io.defradb.benchmarks.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * One of the many simulated HTTP clients that send random requests to a database node in the stress
 * test {@link CrowdBenchmark}. It sends one request after the other, reuses its connection if
 * possible, and sometimes disconnects without waiting. Not thread-safe.
 */
final class CrowdClient implements AutoCloseable {
  private static final int ANSWER_MILLIS_MAX = 120_000;
  private static final int PEOPLE = 2_000;
  private static final int PAGES = 40;
  private static final int PAGE_CHARS = 200_000;
  private static final int BEGINNING_BYTES = 300;
  private static final byte[] NUMBERS = "1234567,".repeat(2_000_000).getBytes(US_ASCII);
  private static final byte[] LETTERS = "y".repeat(16_000_000).getBytes(US_ASCII);

  private final int port;
  private final CrowdTally tally;
  private @Nullable Socket socket;
  private InputStream in = InputStream.nullInputStream();

  /**
   * A request. {@code leaves}: whether the client closes the connection while sending it or before
   * the response.
   */
  private record Question(String kind, String method, String path, Body body, boolean leaves) {}

  /**
   * A body: two texts, and between them {@code fillerLength} bytes of {@code filler}, which all
   * clients share to save CPU.
   */
  private record Body(String begin, byte[] filler, int fillerLength, String end) {
    static Body of(String text) {
      return new Body(text, LETTERS, 0, "");
    }

    int length() {
      return begin.length() + fillerLength + end.length();
    }

    /** Writes the first {@code count} bytes. */
    void writeTo(OutputStream out, int count) throws IOException {
      int first = Math.min(count, begin.length());
      int second = Math.min(count - first, fillerLength);
      out.write(begin.getBytes(US_ASCII), 0, first);
      out.write(filler, 0, second);
      out.write(end.getBytes(US_ASCII), 0, count - first - second);
    }
  }

  CrowdClient(int port, CrowdTally tally) {
    this.port = port;
    this.tally = tally;
  }

  /** Creates the collections and documents that the requests read. */
  static void prepare(int port) throws IOException {
    try (var connection = new HttpConnection(port)) {
      connection.request(
          "POST",
          "/schema",
          "type Person { name: String age: Int city: String } type Page { text: String }"
              + " type Note { text: String n: Int }");
      var people = new StringBuilder("[");
      for (int i = 0; i < PEOPLE; i++) {
        people.append(i == 0 ? "" : ",").append(person(i));
      }
      connection.request("POST", "/collections/Person", people.append("]").toString());
      for (int i = 0; i < PAGES; i++) {
        String text = i + "x".repeat(PAGE_CHARS);
        connection.request("POST", "/collections/Page", "{\"text\":\"" + text + "\"}");
      }
    }
  }

  private static String person(long i) {
    return "{\"name\":\"name " + i + "\",\"age\":" + i % 90 + ",\"city\":\"city " + i % 50 + "\"}";
  }

  /** Sends the request with this number and counts its result. */
  void sendRequest(long seed, long number) {
    Question question = question(new SplittableRandom(seed * 1_000_003 + number), number);
    try {
      tally.end(question.kind(), exchange(question));
    } catch (IOException lost) {
      close();
      tally.end(question.kind(), question.leaves() ? "left" : "lost: " + lost.getMessage());
    }
  }

  void checkHealth() throws IOException {
    String end = exchange(new Question("health", "GET", "/health-check", Body.of(""), false));
    if (!end.equals("200")) {
      throw new IOException("health check: " + end);
    }
  }

  private static Question question(SplittableRandom random, long number) {
    boolean leaves = random.nextInt(100) < 3;
    int kind = random.nextInt(1000);
    if (kind < 550) {
      int age = random.nextInt(90);
      return graphql("read", "{Person(filter:{age:{_eq:" + age + "}},limit:10){name}}", leaves);
    } else if (kind < 750) {
      String note = "{\"text\":\"note " + number + "\",\"n\":" + number + "}";
      return new Question("write", "POST", "/api/v0/collections/Note", Body.of(note), leaves);
    } else if (kind < 800) {
      var notes = new StringBuilder("[");
      int count = 1 + random.nextInt(50);
      for (int i = 0; i < count; i++) {
        notes
            .append(i == 0 ? "" : ",")
            .append("{\"text\":\"")
            .append(number)
            .append(" of a list\"");
        notes.append(",\"n\":").append(i).append("}");
      }
      String list = notes.append("]").toString();
      return new Question("list write", "POST", "/api/v0/collections/Note", Body.of(list), leaves);
    } else if (kind < 870) {
      String order = random.nextBoolean() ? "age:ASC" : "name:DESC";
      return graphql("sort", "{Person(order:{" + order + "}){name age city}}", leaves);
    } else if (kind < 920) {
      return graphql("group", "{Person(groupBy:[city]){city _group{name age}}}", leaves);
    } else if (kind < 950) {
      return graphql("long answer", "{Page(limit:" + random.nextInt(PAGES) + "){text}}", leaves);
    } else if (kind < 990) {
      String query = "{\"query\":\"{Person(limit:1){name}}\",\"variables\":{\"unused\":[";
      var body = new Body(query, NUMBERS, 8 * length(random, 2_000_000), "0]}}");
      return new Question("long body", "POST", "/api/v0/graphql", body, leaves);
    } else {
      var body = new Body("{\"text\":\"" + number, LETTERS, length(random, 16_000_000), "\"}");
      return new Question("long value", "POST", "/api/v0/collections/Note", body, leaves);
    }
  }

  /** Returns a random length; every order of magnitude is equally likely. */
  private static int length(SplittableRandom random, int max) {
    return (int) Math.exp(random.nextDouble() * Math.log(max));
  }

  private static Question graphql(String kind, String query, boolean leaves) {
    Body body = Body.of(GraphqlText.body(query));
    return new Question(kind, "POST", "/api/v0/graphql", body, leaves);
  }

  /** Returns the status of the response with the text of an error. */
  private String exchange(Question question) throws IOException {
    Body body = question.body();
    String head =
        question.method()
            + " "
            + question.path()
            + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n";
    OutputStream out = open().getOutputStream();
    out.write(head.getBytes(US_ASCII));
    if (question.leaves()) {
      int length = body.length();
      body.writeTo(out, length % 3 == 0 ? length : length / 2);
      close();
      return "left";
    }
    body.writeTo(out, body.length());
    String status = line().substring(9, 12);
    long length = 0;
    boolean isChunked = false;
    boolean isLast = false;
    for (String field = line(); !field.isEmpty(); field = line()) {
      String lower = field.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Long.parseLong(lower.substring(15).trim());
      }
      isChunked |= lower.equals("transfer-encoding: chunked");
      isLast |= lower.equals("connection: close");
    }
    var beginning = new StringBuilder();
    if (isChunked) {
      for (long next = chunkLength(); next > 0; next = chunkLength()) {
        read(next, beginning);
        line();
      }
      line();
    } else {
      read(length, beginning);
    }
    if (isLast) {
      close();
    }
    boolean isError = !status.equals("200") || beginning.indexOf("{\"errors\"") == 0;
    return isError ? status + " " + beginning : status;
  }

  private Socket open() throws IOException {
    if (socket == null) {
      socket = new Socket();
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(ANSWER_MILLIS_MAX);
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), port), ANSWER_MILLIS_MAX);
      in = new BufferedInputStream(socket.getInputStream());
    }
    return socket;
  }

  private long chunkLength() throws IOException {
    return Long.parseLong(line(), 16);
  }

  /** Reads this number of bytes and stores the first of them. */
  private void read(long count, StringBuilder beginning) throws IOException {
    long left = count;
    byte[] buffer = new byte[8192];
    while (left > 0) {
      int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
      if (read < 0) {
        throw new EOFException("the response is truncated");
      }
      left -= read;
      int kept = Math.min(read, BEGINNING_BYTES - beginning.length());
      if (kept > 0) {
        beginning.append(new String(buffer, 0, kept, ISO_8859_1));
      }
    }
  }

  private String line() throws IOException {
    var text = new StringBuilder(64);
    for (int octet = in.read(); octet != '\n'; octet = in.read()) {
      if (octet < 0) {
        throw new EOFException("the connection was closed");
      }
      if (octet != '\r') {
        text.append((char) octet);
      }
    }
    return text.toString();
  }

  @Override
  public void close() {
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException gone) {
        // It is closed in any case.
      }
      socket = null;
    }
  }
}
