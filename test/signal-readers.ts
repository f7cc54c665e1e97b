import type { SignalReaders } from '@tradewind/operator/signals/signal-source.ts';

/** Builds signal readers, of which a test supplies only those that it needs. */
export function signalReaders(given: Partial<SignalReaders>): SignalReaders {
  const nobody = () => Promise.reject(new Error('the test gives no such reader'));
  return {
    readLag: nobody,
    watchLag: () => undefined,
    queues: { countReady: nobody, countMessages: nobody, countHandled: nobody },
    query: nobody,
    readMetrics: nobody,
    askForDatabase: nobody,
    ...given,
  };
}
