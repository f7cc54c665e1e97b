import type { EventCause, Implied } from '@tradewind/declaration/recovery.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { parseCommandId } from '@tradewind/sagas/runtime/commands.ts';
import { qualifiedName } from '@tradewind/sagas/needs.ts';
import { isSaga } from '@tradewind/sagas/saga.ts';
import type { OpenService, Run } from '../run.ts';

/** Returns the function that asks all parts of a service what an event's commit wrote besides events. */
export function askParts(run: Run, { hooks, name }: OpenService): (event: Envelope) => Implied {
  const sagas = run.services.flatMap(({ declared }) => declared.parts.filter(isSaga));
  const stepsOf = new Map(sagas.map(({ definition }) => [qualifiedName(definition), definition.steps]));

  function causeOf({ causationid: commandId, keydigest }: Envelope): EventCause {
    if (keydigest !== undefined) return {};
    const named = parseCommandId(commandId);
    const steps = named && stepsOf.get(named.saga);
    const step = named && steps?.get(named.step);
    const undone = step?.kind === 'command' ? steps?.get(step.undoes ?? '') : undefined;
    if (!named || undone?.kind !== 'command') return { commandId };
    return {
      commandId,
      undoes: { id: `${named.saga}:${undone.name}:0:${named.id}`, type: undone.send.definition.type },
    };
  }

  return (event) => {
    try {
      const cause = causeOf(event);
      return mergeImplied(hooks.flatMap((hook) => hook.implied?.(event, cause) ?? []));
    } catch (cause) {
      const place = `version ${event.streamversion} of ${event.subject}`;
      throw new Error(`a part of ${name} cannot say what ${place} implies: ${String(cause)}`, { cause });
    }
  };
}

export function mergeImplied(all: Implied[]): Required<Implied> {
  return {
    levels: all.flatMap(({ levels = [] }) => levels),
    inbox: all.flatMap(({ inbox = [] }) => inbox),
    timers: [...new Map(all.flatMap(({ timers = [] }) => timers).map((timer) => [timer.id, timer])).values()],
    tasks: all.flatMap(({ tasks = [] }) => tasks),
  };
}
