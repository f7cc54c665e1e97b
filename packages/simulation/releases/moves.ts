import { handlingsOf, BY_HANDLER, replacesHandler } from '@tradewind/core/commands/handling.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { nameOf, type CommandType } from '@tradewind/messages/contract.ts';
import { judgeMoves } from '@tradewind/upkeep/evolution/moves.ts';
import { recordOf } from '@tradewind/upkeep/evolution/record.ts';
import type { Breach } from '../checks/breach.ts';
import type { Version } from '../plan/plan.ts';
import type { Simulation } from '../runtime/simulation.ts';

const MOVES_ARE_SAFE = 'moved-commands-stay-safe';

/** Finds the commands that a release cannot move safely. The declarations show that, whichever sagas a seed leaves open. */
export function findUnsafeMoves(versions: Record<Version, System>): Breach[] {
  const [before, after] = [ownServicesOf(versions.old), ownServicesOf(versions.new)];
  return judgeMoves(after, { recorded: before.map(recordOf), current: after.map(recordOf) })
    .filter(({ level }) => level === 'break')
    .map(({ message: subject, detail, cure }) => ({ invariant: MOVES_ARE_SAFE, subject, detail: `${detail} ${cure}` }));
}

function ownServicesOf({ services, stoodInFor = [], remotes = [] }: System) {
  return [...services.filter(({ name }) => !stoodInFor.includes(name)), ...remotes];
}

/** Reports a handler that does a saga's step without its inbox row, although the new version replaces that handler. */
export function watchReplacedHandlers(simulation: Simulation, versions: Record<Version, System>): void {
  const steps = findReplacedSteps(versions);
  if (steps.size === 0) return;
  const check: (...append: Parameters<EventStore['append']>) => void = (writes, { inbox } = {}) => {
    for (const { type, causationid } of inbox ? [] : writes.flatMap(({ events }) => events)) {
      const { saga, step = '' } = parseCommandId(causationid) ?? {};
      const key = `${saga} ${baseOf(step)}`;
      const command = steps.get(key);
      if (!command || type.startsWith('tradewind.engine.')) continue;
      steps.delete(key);
      const detail =
        'Its handler commits no inbox row, so it cannot be replaced safely. Release the handler with { inbox } first.';
      simulation.breaches.push({ invariant: MOVES_ARE_SAFE, subject: nameOf(command), detail });
    }
  };
  simulation.aroundStore = (store) => ({
    ...store,
    append: (writes, effects) => (check(writes, effects), store.append(writes, effects)),
  });
}

/** Finds the steps whose handler is replaced, each under `SERVICE.SAGA STEP`. */
function findReplacedSteps(versions: Record<Version, System>): Map<string, CommandType> {
  const [before, after] = [versions.old, versions.new].map(
    ({ services }) => new Map(services.flatMap((each) => [...handlingsOf(each)])),
  );
  const isReplaced = ({ definition: { type } }: CommandType) =>
    before?.get(type)?.part === BY_HANDLER.part && replacesHandler(after?.get(type));
  const sagas = versions.old.services.flatMap(({ parts }) => parts.filter(isSaga));
  return new Map(
    sagas.flatMap(({ definition }) =>
      [...definition.steps.values()].flatMap((step) =>
        step.kind === 'command' && isReplaced(step.send)
          ? [[`${qualifiedName(definition)} ${step.name}`, step.send] as const]
          : [],
      ),
    ),
  );
}
