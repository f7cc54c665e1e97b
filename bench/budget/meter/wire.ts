import { decodeFetchResponse } from '@tradewind/log/kafka/fetch-response.ts';
import { ProtocolReader } from '@tradewind/log/kafka/protocol-reader.ts';
import { decodeRecordBatches } from '@tradewind/log/kafka/record-batch.ts';
import type { Counts } from '../counts.ts';

/** Counts what one connection to a broker carries. It gets the bytes in any pieces, from the first on. */
export interface Wire {
  /** Yields the counts of each complete request or response, with the name of its kind. */
  count(sent: Uint8Array[], received: Uint8Array[]): Iterable<[string, Counts]>;
}

/** Cuts a stream of bytes into frames, and keeps an incomplete one for the next call. */
class Frames {
  readonly #lengthOf: (start: Buffer) => number;
  #rest: Buffer = Buffer.alloc(0);

  /** @param lengthOf gets at least eight bytes, and returns the whole length of the frame that they begin */
  constructor(lengthOf: (start: Buffer) => number) {
    this.#lengthOf = lengthOf;
  }

  *cut(chunks: Uint8Array[]): Generator<Buffer> {
    this.#rest = Buffer.concat([this.#rest, ...chunks]);
    while (this.#rest.length >= 8) {
      const length = this.#lengthOf(this.#rest);
      if (length > this.#rest.length) return;
      yield this.#rest.subarray(0, length);
      this.#rest = this.#rest.subarray(length);
    }
  }
}

const APIS: Record<number, string> = { 0: 'Produce', 1: 'Fetch', 2: 'ListOffsets', 8: 'OffsetCommit', 12: 'Heartbeat' };
const kafkaLength = (start: Buffer) => 4 + start.readInt32BE(0);

/** Counts Kafka's requests, and the records that are published and fetched. */
export class KafkaWire implements Wire {
  readonly #requests = new Frames(kafkaLength);
  readonly #responses = new Frames(kafkaLength);
  /** The correlation ids of the fetches that have no response yet. */
  readonly #fetches = new Set<number>();

  *count(sent: Uint8Array[], received: Uint8Array[]): Generator<[string, Counts]> {
    for (const request of this.#requests.cut(sent)) {
      const key = request.readInt16BE(4);
      const api = APIS[key] ?? `API ${key}`;
      if (api === 'Fetch') this.#fetches.add(request.readInt32BE(8));
      yield [api, { requests: 1, published: api === 'Produce' ? countProduced(request) : 0 }];
    }
    for (const response of this.#responses.cut(received)) {
      if (!this.#fetches.delete(response.readInt32BE(4))) continue;
      const { partitions } = decodeFetchResponse(response.subarray(8));
      yield ['Fetch', { fetched: partitions.flatMap(({ records }) => records).length }];
    }
  }
}

/** Counts the records of a Produce request of the versions 3 to 8. */
function countProduced(request: Buffer): number {
  const reader = new ProtocolReader(request);
  reader.skip(12); // Skip the length, the API and its version, and the correlation id.
  reader.bytes(reader.int16()); // Skip the client's id.
  reader.bytes(reader.int16()); // Skip the transactional id.
  reader.skip(6); // Skip the acknowledgements and the timeout.
  const readPartition = () => {
    reader.int32(); // Skip the partition's number.
    return decodeRecordBatches(reader.take(reader.int32())).records;
  };
  const readTopic = () => {
    reader.string(); // Skip the topic's name.
    return reader.array(readPartition);
  };
  return reader.array(readTopic).flat(2).length;
}

const METHOD_FRAME = 1;
/** The class and the method of `basic.publish`, as one number. */
const BASIC_PUBLISH = 60 * 2 ** 16 + 40;
/** A connection begins with eight bytes that name the protocol. Each later frame has eight bytes around its payload. */
const amqpLength = (start: Buffer) => (start.toString('latin1', 0, 4) === 'AMQP' ? 8 : 8 + start.readInt32BE(3));

/** Counts the messages that are published to RabbitMQ. */
export class AmqpWire implements Wire {
  readonly #frames = new Frames(amqpLength);

  *count(sent: Uint8Array[]): Generator<[string, Counts]> {
    const frames = this.#frames.cut(sent).toArray();
    const published = frames.filter((frame) => frame[0] === METHOD_FRAME && frame.readInt32BE(7) === BASIC_PUBLISH);
    yield ['basic.publish', { messages: published.length }];
  }
}
