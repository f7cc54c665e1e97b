import { BrokerConnectionError, type BrokerAddress } from './broker-connection.ts';

/** API keys that distinguish releases. */
const [PRODUCE, FETCH, METADATA, OFFSET_FETCH, FIND_COORDINATOR, LIST_GROUPS] = [0, 1, 3, 9, 10, 16];

/**
 * The request versions that identify older Kafka releases, newest first. Brokers report no release, only the versions
 * that they support.
 */
const OLDER_RELEASES: [release: string, key: number, version: number][] = [
  ['2.8', PRODUCE, 9],
  ['2.7', FETCH, 12],
  ['2.6', LIST_GROUPS, 4],
  ['2.5', OFFSET_FETCH, 7],
  ['2.4', METADATA, 9],
];

/**
 * Refuses a broker older than Kafka 3.0, which introduced version 4 of FindCoordinator.
 * @param versions the newest supported version of each request, by API key.
 * @throws BrokerConnectionError `unsupported`
 */
export function requireSupportedBroker({ host, port }: BrokerAddress, versions: ReadonlyMap<number, number>): void {
  const takes = (key: number, version: number) => (versions.get(key) ?? 0) >= version;
  if (takes(FIND_COORDINATOR, 4)) return;
  const [release = 'older than 2.4'] = OLDER_RELEASES.find(([, key, version]) => takes(key, version)) ?? [];
  throw new BrokerConnectionError('unsupported', `${host}:${port} runs Kafka ${release}; Kafka 3.0 or later is needed`);
}
