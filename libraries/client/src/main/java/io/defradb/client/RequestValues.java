package io.defradb.client;

import com.fasterxml.jackson.core.Base64Variant;
import com.fasterxml.jackson.core.JsonGenerationException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.defradb.document.DateTimes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.temporal.TemporalAccessor;
import java.util.HexFormat;

/**
 * Writes Java objects as the JSON that the node reads as equal values: bytes in hexadecimal, and
 * instants in RFC 3339. Jackson alone would write Base64, and NaN as a string.
 */
final class RequestValues {
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .registerModule(new SimpleModule().addSerializer(TemporalAccessor.class, new Times()));

  private RequestValues() {}

  /**
   * Returns the body of a request.
   *
   * @throws DefraException INVALID_VALUE, with the path of a value that has no JSON form
   */
  static byte[] toJson(Object body) {
    var bytes = new ByteArrayOutputStream();
    try (var generator = new ExactGenerator(MAPPER.createGenerator(bytes))) {
      MAPPER.writeValue(generator, body);
    } catch (JsonProcessingException rejected) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "a value cannot be written as JSON",
          "Reason",
          String.valueOf(rejected.getMessage()));
    } catch (IOException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
    return bytes.toByteArray();
  }

  private static final class Times extends JsonSerializer<TemporalAccessor> {
    @Override
    public void serialize(TemporalAccessor time, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      if (time instanceof Enum<?> monthOrDay) {
        json.writeString(monthOrDay.name());
      } else {
        json.writeString(DateTimes.format(time));
      }
    }
  }

  private static final class ExactGenerator extends JsonGeneratorDelegate {
    ExactGenerator(JsonGenerator generator) {
      super(generator, false);
    }

    @Override
    public void writeBinary(Base64Variant unused, byte[] bytes, int offset, int length)
        throws IOException {
      writeString(HexFormat.of().formatHex(bytes, offset, offset + length));
    }

    @Override
    public int writeBinary(Base64Variant unused, InputStream bytes, int length) throws IOException {
      byte[] read = length < 0 ? bytes.readAllBytes() : bytes.readNBytes(length);
      writeBinary(read);
      return read.length;
    }

    @Override
    public void writeNumber(double number) throws IOException {
      requireFinite(number);
      super.writeNumber(number);
    }

    @Override
    public void writeNumber(float number) throws IOException {
      requireFinite(number);
      super.writeNumber(number);
    }

    @Override
    public void writeArray(double[] numbers, int offset, int length) throws IOException {
      for (int i = offset; i < offset + length; i++) {
        requireFinite(numbers[i]);
      }
      super.writeArray(numbers, offset, length);
    }

    private void requireFinite(double number) throws IOException {
      if (!Double.isFinite(number)) {
        throw new JsonGenerationException(
            number + " at " + getOutputContext().pathAsPointer() + " is not a finite number", this);
      }
    }
  }
}
