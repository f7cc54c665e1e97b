import { impliedByGivingUp } from '@tradewind/core/commands/dead-letters/give-up.ts';
import { findKeptCommand } from '@tradewind/core/commands/runtime/backlog/kept-commands.ts';
import type { EventCause, Implied } from '@tradewind/core/parts/recovery.ts';
import type { SagaDefinition } from '@tradewind/core/sagas/definition.ts';
import { baseOf, suffixOf } from '@tradewind/core/sagas/domain/instance.ts';
import { qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { parseCommandId, toCommandId, type CommandName } from '@tradewind/core/sagas/runtime/commands.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { OpenService, Run } from '../run.ts';

/**
 * Returns a function that asks all parts of a service which effects were committed with an event: level changes, inbox
 * rows, timers and tasks.
 */
export function askParts(run: Run, { hooks, name }: OpenService): (event: Envelope) => Implied {
  const sagas = run.services.flatMap(({ declared }) => declared.parts.filter(isSaga));
  const stepsOf = new Map(sagas.map(({ definition }) => [qualifiedName(definition), definition.steps]));

  function causeOf({ causationid: commandId, keydigest }: Envelope): EventCause {
    if (keydigest !== undefined) return {};
    const named = parseCommandId(commandId);
    return { commandId, ...(named && describeCommand(named, stepsOf.get(named.saga))) };
  }

  return (event) => {
    const kept = findKeptCommand(event);
    if (kept) return { tasks: [kept] };
    try {
      const cause = causeOf(event);
      return mergeImplied([...hooks.flatMap((hook) => hook.implied?.(event, cause) ?? []), impliedByGivingUp(event)]);
    } catch (cause) {
      const place = `version ${event.streamversion} of ${event.subject}`;
      throw new Error(`a part of ${name} cannot say what ${place} implies: ${String(cause)}`, { cause });
    }
  };
}

function describeCommand({ saga, step, id }: CommandName, steps: SagaDefinition['steps'] = new Map()): EventCause {
  const sent = steps.get(baseOf(step));
  if (sent?.kind !== 'command') return {};
  const commandType = sent.send.definition.type;
  const undone = steps.get(sent.undoes ?? '');
  if (undone?.kind !== 'command') return { commandType };
  const undoneId = toCommandId({ saga, step: undone.name + suffixOf(step), resumed: 0, id });
  return { commandType, undoes: { id: undoneId, type: undone.send.definition.type } };
}

export function mergeImplied(all: Implied[]): Required<Implied> {
  return {
    levels: all.flatMap(({ levels = [] }) => levels),
    inbox: all.flatMap(({ inbox = [] }) => inbox),
    timers: [...new Map(all.flatMap(({ timers = [] }) => timers).map((timer) => [timer.id, timer])).values()],
    tasks: all.flatMap(({ tasks = [] }) => tasks),
    lostWrites: all.flatMap(({ lostWrites = [] }) => lostWrites),
  };
}
