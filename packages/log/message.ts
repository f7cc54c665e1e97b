import { logErrors, MAX_MESSAGE_BYTES, type Message, type Position } from './port.ts';

/** A message whose commit the server has confirmed. It is a copy, which readers may keep. */
export interface PlacedRecord extends Position, Message {
  /** When the log appended the record, in epoch milliseconds. */
  at: number;
  /** The length of the message as it is stored. */
  size: number;
  /**
   * Set if the record has overtaken open commits: the first offset that those have reserved. The log shows the record once they
   * have ended. If one of them fails, the record gets a lower offset, which is not below this one.
   */
  gap?: number | undefined;
}

/** A string shorter than this cannot exceed the limit in UTF-8, so most messages need no byte count. */
const MAX_UNCOUNTED_LENGTH = Math.floor(MAX_MESSAGE_BYTES / 3);

/**
 * Encodes a message as one line of JSON, without line breaks or NUL whatever its key and data.
 * @throws CodedError `message-too-large`
 */
export function encodeMessage({ key, envelope }: Message): string {
  const line = JSON.stringify({ key, envelope });
  if (line.length > MAX_UNCOUNTED_LENGTH && Buffer.byteLength(line) > MAX_MESSAGE_BYTES)
    throw logErrors.error(
      'message-too-large',
      `${envelope.type} ${envelope.id} takes more than ${MAX_MESSAGE_BYTES} bytes`,
    );
  return line;
}

/** Decodes a line that `encodeMessage` wrote. */
export function decodeMessage(line: string): Message {
  return JSON.parse(line) as Message;
}

/** Decodes several lines of `encodeMessage` that are joined by commas. */
export function decodeMessages(lines: string): Message[] {
  return JSON.parse(`[${lines}]`) as Message[];
}
