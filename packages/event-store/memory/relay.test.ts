import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { TOPIC } from '../conformance/harness.ts';
import { relayConformance } from '../conformance/relay.conformance.ts';
import { memoryEventStore } from './store.ts';

relayConformance('memory', async (wakeup) => {
  const clock = new VirtualClock();
  return {
    store: memoryEventStore({ topic: TOPIC, name: 'test', clock, wakeup }),
    clock,
    close: async () => undefined,
  };
});
