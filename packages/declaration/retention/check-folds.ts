import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Part } from '../part.ts';
import { isAggregate } from '../parts/aggregate.ts';
import type { DeclaredService } from '../service.ts';
import { expiringOf, type Expiring, type Folds } from './expires-with.ts';

interface Kind extends Expiring {
  idField: string;
}

/**
 * Refuses a view, a projection or an invariant that folds events which expire, and does not say what becomes of its keys.
 * @throws CodedError `declaration-invalid`
 */
export function checkFolds(services: readonly DeclaredService[], ofInvariants: readonly Folds[]): void {
  const kinds = services.flatMap(({ name: service, parts }) =>
    parts.flatMap(({ expires, storedAs: name = '' }) => (expires ? { service, name, ...expires } : [])),
  );
  const names = kinds.map(({ service, name }) => `'${service}.${name}'`).join(', ') || 'none';
  for (const folds of [
    ...services.flatMap(({ parts }) => parts.flatMap((each) => each.folds ?? [])),
    ...ofInvariants,
  ]) {
    const expiring = kinds.length > 0 && folds.events.find((event) => mayExpire(event, services));
    if (expiring && folds.expiresWith.length === 0)
      refuseDeclaration(
        `${folds.subject} reads ${nameOf(expiring)}, which expires: give it expiresWith, with the one of ${names} whose id is its key, or 'never'`,
      );
    for (const { service, name, key } of expiringOf(folds).filter((each) =>
      services.some((own) => own.name === each.service),
    )) {
      const kind = kinds.find((each) => each.service === service && each.name === name);
      if (!kind)
        refuseDeclaration(`${folds.subject} expires with ${service}.${name}, which never expires; these do: ${names}`);
      checkKey(folds, kind, key);
    }
  }
}

function checkKey({ subject, events }: Folds, { service, name, idField }: Kind, key: string | undefined): void {
  const hasId = events.some(({ definition }) => idField in asRecord(asRecord(definition.schema)['shape']));
  if (key !== undefined && key !== idField && hasId)
    refuseDeclaration(
      `${subject} has the key ${key}, so it cannot expire with ${service}.${name}, whose id is ${idField}`,
    );
}

/** Only types know which events a function returns. So an event counts as expiring unless its stream is known to stay. */
function mayExpire(event: EventType, services: readonly DeclaredService[]): boolean {
  const owner = services.find(({ name }) => name === event.service);
  if (!owner) return false;
  const answered = services
    .flatMap(({ needs }) => needs.awaits)
    .filter(({ answer }) => nameOf(answer) === nameOf(event));
  const writes = (part: Part) =>
    (isAggregate(part) && event.type in part.rules.evolve) ||
    part.needs?.(owner.contract).handles?.some(({ type }) => answered.some(({ command }) => command.type === type));
  const writers = owner.parts.filter(writes);
  return (writers.length > 0 ? writers : owner.parts).some(({ kind, expires }) => kind === 'worker' || expires);
}
