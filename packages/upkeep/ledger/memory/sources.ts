import type { Clock } from '@tradewind/chassis/clock.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { memoryTasks } from '@tradewind/tasks/memory/tasks.ts';
import type { LedgerSources } from '../sources.ts';
import { memoryStore } from './store.ts';

/** Creates the ledger's sources for a system that runs on memory ports, in a test or in the simulation. */
export function memorySources({ services }: System, memory: SystemMemory, clock: Clock): LedgerSources {
  return {
    log: memoryLog({ clock, durable: memory.log }),
    tasks: memoryTasks({ clock, random: seededRandom(0), durable: memory.tasks }),
    store: (service) => memoryStore(memory.of(service).store),
    async *setAside() {
      for (const { name } of services)
        for (const [group, { records }] of memory.of(name).lot.groups)
          yield* [...records.values()].map(({ topic, partition, offset, key, state, envelope }) => ({
            eventId: envelope.id,
            group,
            topic,
            partition,
            offset,
            key,
            state,
          }));
    },
    open: (source) => source.memory(memory),
  };
}
