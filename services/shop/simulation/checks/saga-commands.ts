import type { AppendEffects, StreamWrite } from '@tradewind/event-store/port.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';

/**
 * Checks that the sagas of orders commit each command with the event or the timer that asks for it. A saga sends a lost command
 * again, so the ledger cannot see at the end of a run that a crash has come between two commits.
 */
export function watchSagaCommands(simulation: Simulation): void {
  // A recovery may send a command by itself.
  if (simulation.plan.restorable) return;
  const { aroundStore, breaches } = simulation;
  simulation.aroundStore = (given, service) => {
    const store = aroundStore(given, service);
    const append: typeof store.append = (writes, effects) => {
      breaches.push(...findLoneCommands(writes, effects));
      return store.append(writes, effects);
    };
    return service === 'orders' ? { ...store, append } : store;
  };
}

function findLoneCommands(writes: StreamWrite[], { tasks = [], timers }: AppendEffects = {}): Breach[] {
  if (timers ?? writes.some(({ events }) => events.length > 0)) return [];
  return tasks.map(({ envelope }) => ({
    invariant: 'commands-are-committed-with-their-step',
    subject: envelope.correlationid,
    detail: `${envelope.type} has a commit of its own`,
  }));
}
