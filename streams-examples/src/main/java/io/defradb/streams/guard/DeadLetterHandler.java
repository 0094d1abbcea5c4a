package io.defradb.streams.guard;

import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler;
import org.apache.kafka.streams.processor.api.Record;

/**
 * Sends a record that cannot be processed to the dead letters, but lets {@link Safeguards} stop.
 */
public final class DeadLetterHandler extends LogAndContinueProcessingExceptionHandler {
  @Override
  public Response handleError(ErrorHandlerContext context, Record<?, ?> record, Exception failure) {
    return failure instanceof IllegalStateException
        ? Response.fail()
        : super.handleError(context, record, failure);
  }
}
