import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import type { Aggregate } from '../aggregates/aggregate.ts';
import type { Needs, Part } from '../parts/part.ts';
import type { DeclaredService } from '../services/service.ts';

/** A part of one of the system's services. */
export interface Placed {
  service: string;
  part: Part;
  needs: Needs;
}

export function placeParts(services: readonly DeclaredService[]): Placed[] {
  return services.flatMap(({ name: service, contract, parts }) =>
    parts.map((part) => ({ service, part, needs: part.needs?.(contract) ?? {} })),
  );
}

export function nameOfKind({ service, part }: Placed): string {
  return `'${service}.${part.storedAs}'`;
}

/** A parent and its children go in the same pass, so each of them stands for the others. */
export function areKin(a: Part, b: Part): boolean {
  return a === b || Boolean(a.uses?.includes(b) || b.uses?.includes(a));
}

export function hasField({ definition }: EventType, field: string): boolean {
  return field in asRecord(asRecord(definition.schema)['shape']);
}

/**
 * Only types know which events a function returns, so the steps of sagas and `evolve` tell who writes an event.
 * @returns the parts of its service, those of them that are known to write it, and the sagas that it answers
 */
export function findWriters(event: EventType, all: Placed[]): Record<'own' | 'known' | 'senders', Placed[]> {
  const commandsOf = ({ needs }: Placed) =>
    needs.awaits?.flatMap(({ command, answer }) => (nameOf(answer) === nameOf(event) ? command.type : [])) ?? [];
  const [own, commands] = [all.filter(({ service }) => service === event.service), all.flatMap(commandsOf)];
  const known = own.filter(
    ({ part, needs }) =>
      event.type in (rulesOf(part)?.evolve ?? {}) || needs.handles?.some(({ type }) => commands.includes(type)),
  );
  return { own, known, senders: all.filter((each) => commandsOf(each).length > 0) };
}

/** Returns the rules of a part that is an aggregate. */
export function rulesOf(part: Part): Aggregate['rules'] | undefined {
  return part.kind === 'aggregate' ? (part as Aggregate).rules : undefined;
}
