import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { DeclaredService } from '../services/service.ts';
import { expiringOf, type Expiring, type Folds } from './expires-with.ts';
import { areKin, findWriters, hasField, nameOfKind, placeParts, type Placed } from './writers.ts';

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
  const all = placeParts(services);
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
  if (key !== undefined && key !== idField && events.some((event) => hasField(event, idField)))
    refuseDeclaration(
      `${subject} has the key ${key}, so it cannot expire with ${service}.${name}, whose id is ${idField}`,
    );
  return kind;
}

function checkEvent({ subject }: Folds, event: EventType, listed: Placed[], keepers: Placed[]): void {
  if (keepers.length > 0 && !keepers.some(({ part }) => listed.some((each) => areKin(each.part, part))))
    refuseDeclaration(
      `${subject} reads ${nameOf(event)}, which expires with ${keepers.map(nameOfKind).join(' or ')}: name that in its expiresWith if that id is its key, and otherwise 'never'`,
    );
}

/** Returns the kinds that keep an event for as long as they live; none if it stays for good. An unknown writer may be any part. */
function findKeepersOf(event: EventType, all: Placed[]): Placed[] {
  const { own, known, senders } = findWriters(event, all);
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
