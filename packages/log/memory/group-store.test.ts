import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { groupStoreConformance } from '../group/store.conformance.ts';
import { DurableLog, MemoryTopic } from './durable.ts';
import { memoryGroupStore } from './group-store.ts';

groupStoreConformance('the memory', async () => {
  const durable = new DurableLog();
  return {
    store: memoryGroupStore(durable, systemClock),
    async topic(name) {
      durable.topics.set(name, new MemoryTopic({ name, partitions: 1 }));
    },
    close: async () => undefined,
  };
});
