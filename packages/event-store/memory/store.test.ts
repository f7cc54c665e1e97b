import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { eventStoreConformance } from '../conformance/event-store.conformance.ts';
import { TOPIC } from '../conformance/harness.ts';
import { DurableState } from './durable.ts';
import { memoryEventStore } from './store.ts';

eventStoreConformance('memory', async () => {
  const clock = new VirtualClock();
  const durable = new DurableState();
  const open = () => memoryEventStore({ topic: TOPIC, name: 'test', clock, durable });
  return {
    store: open(),
    openAnother: async () => open(),
    elapse: (ms) => clock.sleep(ms),
    close: async () => undefined,
  };
});
