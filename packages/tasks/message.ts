import { MAX_TASK_BYTES, tasksErrors, type Task } from './port.ts';

/**
 * A text of this length is within the limit whatever its characters, so that most messages need no counting of bytes.
 */
const ALWAYS_FITS_LENGTH = Math.floor(MAX_TASK_BYTES / 3);

/**
 * Encodes a task as one line of JSON, without line breaks or NUL whatever its names and data.
 * @throws CodedError `message-too-large`
 */
export function encodeTask({ exchange, routingKey, envelope, redelivered }: Task): string {
  const line = JSON.stringify({ exchange, routingKey, envelope, redelivered });
  if (line.length > ALWAYS_FITS_LENGTH && Buffer.byteLength(line) > MAX_TASK_BYTES)
    throw tasksErrors.error(
      'message-too-large',
      `${envelope.type} ${envelope.id} takes more than ${MAX_TASK_BYTES} bytes`,
    );
  return line;
}

/** Decodes a line that `encodeTask` wrote. */
export function decodeTask(line: string): Task {
  return JSON.parse(line) as Task;
}
