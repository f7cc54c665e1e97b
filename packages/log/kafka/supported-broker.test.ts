import { expect, test } from '@jest/globals';
import { requireSupportedBroker } from './supported-broker.ts';

const address = { host: 'kafka', port: 9092 };
const [PRODUCE, FETCH, METADATA, FIND_COORDINATOR] = [0, 1, 3, 10];

/** Each row has the API versions that a broker of that release reports. */
test.each([
  [
    '2.8',
    [
      [PRODUCE, 9],
      [FETCH, 12],
      [METADATA, 11],
      [FIND_COORDINATOR, 3],
    ],
  ],
  [
    '2.7',
    [
      [PRODUCE, 8],
      [FETCH, 12],
      [METADATA, 9],
      [FIND_COORDINATOR, 3],
    ],
  ],
  [
    '2.4',
    [
      [PRODUCE, 8],
      [FETCH, 11],
      [METADATA, 9],
      [FIND_COORDINATOR, 3],
    ],
  ],
  [
    'older than 2.4',
    [
      [PRODUCE, 7],
      [FETCH, 11],
      [METADATA, 8],
      [FIND_COORDINATOR, 2],
    ],
  ],
] as [string, [number, number][]][])(
  'a Kafka that is too old is named, and what is needed: %s',
  (release, versions) => {
    expect(() => requireSupportedBroker(address, new Map(versions))).toThrow(
      `kafka:9092 runs Kafka ${release}; Kafka 3.0 or later is needed`,
    );
  },
);

test('Kafka 3.0 is taken', () => {
  expect(() => requireSupportedBroker(address, new Map([[FIND_COORDINATOR, 4]]))).not.toThrow();
});
