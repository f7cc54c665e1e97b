import type { Clock } from '@tradewind/chassis/clock.ts';
import type { SignalStatus } from '../resource/resilient-service.ts';
import type { Signal } from '../resource/signals.ts';
import { kafkaLagName, KafkaLagSignal } from './kafka-lag-signal.ts';
import { PrometheusSignal } from './prometheus-signal.ts';
import { QueueDepthSignal } from './queue-depth-signal.ts';
import { RequestsSignal } from './requests-signal.ts';
import type { SignalReaders, SignalSource } from './signal-source.ts';

interface SignalOptions {
  readers: SignalReaders;
  clock: Clock;
  /** The throughput of one replica, if the status has a saved value. */
  handledPerSecond: number | undefined;
  /** Whether the resource has `damping`, which needs the throughput of each signal that can tell it. */
  isDamped: boolean;
  /** The signals in the resource's status. Their saved consumer group state stays valid when the spec changes. */
  written: readonly SignalStatus[];
}

/**
 * Creates the source that reads a signal.
 * @param signal has exactly one kind of signal set
 */
export function openSignal(signal: Signal, options: SignalOptions): SignalSource {
  const { readers, clock, handledPerSecond, written } = options;
  if (signal.kafkaLag) {
    const name = kafkaLagName(signal.kafkaLag);
    const same = written.filter((each) => each.name === name);
    const tails = same.flatMap((each) => each.tails ?? []);
    return new KafkaLagSignal(signal.kafkaLag, readers, clock, { topics: same[0]?.topics, tails, handledPerSecond });
  }
  if (signal.queueDepth)
    return new QueueDepthSignal(signal.queueDepth, readers.queues, clock, { ...options, kept: readers.kept });
  if (signal.prometheus) return new PrometheusSignal(signal.prometheus, readers.query, clock);
  if (signal.requestsInFlight) return new RequestsSignal(signal.requestsInFlight, readers.readMetrics, clock);
  return unknownSignal;
}

/** The source for a kind of signal that only a later version of the CRD knows. It is always unreadable. */
const unknownSignal: SignalSource = {
  read: () =>
    Promise.resolve({
      signal: 'unknown',
      state: 'unreadable',
      problem: 'this version of the operator does not know this kind of signal',
    }),
};
