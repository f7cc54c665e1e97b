import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Part, Needs } from '../part.ts';
import { isAggregate } from '../parts/aggregate.ts';
import type { DeclaredService } from '../service.ts';
import { expiringOf, type Expiring, type Folds } from './expires-with.ts';

/** A part of one of the system's services. */
interface Placed {
  service: string;
  part: Part;
  needs: Needs;
}

const nameOfKind = ({ service, part }: Placed) => `'${service}.${part.storedAs}'`;

/**
 * Refuses a view, a projection or an invariant whose events could expire before its keys do.
 * @param others the names of the services of other teams, any of whose events may expire
 * @throws CodedError `declaration-invalid`
 */
export function checkFolds(
  services: readonly DeclaredService[],
  ofInvariants: readonly Folds[],
  others: readonly string[],
): void {
  const all = services.flatMap(({ name: service, contract, parts }) =>
    parts.map((part) => ({ service, part, needs: part.needs?.(contract) ?? {} })),
  );
  const ofParts = all.flatMap(({ part }) => part.folds ?? []);
  for (const folds of [...ofParts, ...ofInvariants].filter(({ expiresWith }) => expiresWith !== 'never')) {
    const listed = expiringOf(folds)
      .filter(({ service }) => !others.includes(service))
      .map((each) => findKind(folds, each, all));
    for (const event of folds.events) checkEvent(folds, event, listed, findKeepersOf(event, all));
    const foreign = folds.events.find(({ service }) => others.includes(service));
    if (foreign && folds.expiresWith.length === 0 && ofParts.includes(folds))
      refuseDeclaration(
        `${folds.subject} reads ${nameOf(foreign)}, which its team may let expire: give it expiresWith, with a 'SERVICE.NAME' whose id is its key, or 'never'`,
      );
  }
}

function findKind(
  { subject, events }: Folds,
  { service, name, key }: Expiring & { key?: string | undefined },
  all: Placed[],
): Placed {
  const kinds = all.filter(({ part }) => part.expires);
  const kind = kinds.find((each) => each.service === service && each.part.storedAs === name);
  if (!kind?.part.expires)
    refuseDeclaration(
      `${subject} expires with ${service}.${name}, which never expires; these do: ${kinds.map(nameOfKind).join(', ') || 'none'}`,
    );
  const { idField } = kind.part.expires;
  if (
    key !== undefined &&
    key !== idField &&
    events.some(({ definition }) => idField in asRecord(asRecord(definition.schema)['shape']))
  )
    refuseDeclaration(
      `${subject} has the key ${key}, so it cannot expire with ${service}.${name}, whose id is ${idField}`,
    );
  return kind;
}

/** A parent and its children go in the same pass, so each of them will do. */
function checkEvent({ subject }: Folds, event: EventType, listed: Placed[], keepers: Placed[]): void {
  const areKin = (a: Part, b: Part) => a === b || a.uses?.includes(b) || b.uses?.includes(a);
  if (keepers.length > 0 && !keepers.some(({ part }) => listed.some((each) => areKin(each.part, part))))
    refuseDeclaration(
      `${subject} reads ${nameOf(event)}, which expires with ${keepers.map(nameOfKind).join(' or ')}: name that in its expiresWith if that id is its key, and otherwise 'never'`,
    );
}

/**
 * Returns the kinds that keep an event for as long as they live; none if it stays for good. Only types know which events a function
 * returns, so the steps of sagas and `evolve` tell who writes it. Failing those, it may be any part of its service.
 */
function findKeepersOf(event: EventType, all: Placed[]): Placed[] {
  const commandsOf = ({ needs }: Placed) =>
    needs.awaits?.flatMap(({ command, answer }) => (nameOf(answer) === nameOf(event) ? command.type : [])) ?? [];
  const [own, commands] = [all.filter(({ service }) => service === event.service), all.flatMap(commandsOf)];
  const known = own.filter(
    ({ part, needs }) =>
      (isAggregate(part) && event.type in part.rules.evolve) ||
      needs.handles?.some(({ type }) => commands.includes(type)),
  );
  const senders = all.filter((each) => commandsOf(each).length > 0);
  const keepers = (known.length > 0 ? known : own).flatMap((writer) => {
    if (writer.part.expires) return [writer, ...senders];
    if (writer.part.kind !== 'worker') return [];
    // A worker that no saga calls answers a reaction, under the id of whatever has caused that.
    const isStep = all.some(({ needs }) =>
      needs.awaits?.some(({ command }) => writer.needs.handles?.map(nameOf).includes(nameOf(command))),
    );
    return isStep ? senders : all;
  });
  return [...new Set(keepers)].filter(({ part }) => part.expires);
}
