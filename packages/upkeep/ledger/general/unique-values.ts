import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { valuesOf } from '@tradewind/core/privacy/personal-messages.ts';
import { expiryIn } from '@tradewind/core/retention/notice.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { foldOf } from '@tradewind/core/state/fold.ts';
import { decodeState, encodeState } from '@tradewind/core/state/snapshot.ts';
import { tenantOfReservation } from '@tradewind/core/unique/keys.ts';
import { computableValuesOf, entriesOf, ruleIdOf, type ByField } from '@tradewind/core/unique/rule.ts';
import { holdingLevels, reservationLevels, type Holding } from '@tradewind/core/unique/runtime/levels.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { AuditContext, AuditRun, Finding } from '../audit.ts';
import type { StateTable } from '../tables.ts';

export const VALUES_ARE_UNIQUE = 'values-are-unique';

/** An aggregate with unique values. */
interface Seen {
  version: number;
  /** The encoded state. It is absent if the ledger cannot know the state, as after an event with a personal value. */
  folded?: { json: unknown } | undefined;
}

type Kind = ReturnType<typeof kindsOf>[number];

/**
 * Checks that no two aggregates have the same unique value, in a tenant or across tenants as its rule says, and that each
 * value is reserved. The ledger computes the values from the events.
 * It has no keys, so for a stream with personal data it compares the stored digests.
 */
export function valuesAreUnique(context: AuditContext): AuditRun & { levels?: string[] } {
  const kinds = context.system.services.flatMap((service) => kindsOf(service, context));
  if (kinds.length === 0) return { findings: () => [] };
  const levels = context.table<unknown>();
  return {
    levels: [holdingLevels.nameOf(), reservationLevels.nameOf()],
    on: {
      level: ({ service, level }) => levels.set(`${service} ${level.name}`, level.data),
      event({ service, envelope, event }) {
        const { subject: stream, streamversion: version = 0 } = envelope;
        forgetExpired(
          kinds.filter((each) => each.service === service),
          envelope,
        );
        const kind = kinds.find((each) => each.service === service && stream.startsWith(each.prefix));
        if (!kind) return;
        const isPersonal = valuesOf((replace) => kind.personal?.replace(envelope, replace)).length > 0;
        const folded = event && !isPersonal ? evolve(kind, kind.seen.get(stream), event) : undefined;
        kind.seen.set(stream, { version, folded });
      },
    },
    findings() {
      const finding: Finding = {
        name: VALUES_ARE_UNIQUE,
        says: 'each unique value belongs to one aggregate, which has reserved it',
        kind: 'always',
        judged: 0,
        of: 'aggregates',
        inFlight: 0,
        breaches: context.breaches(),
      };
      for (const kind of kinds) judge(kind, { levels, owners: context.table() }, finding);
      return [finding];
    },
  };
}

function kindsOf({ name: service, parts, personal }: DeclaredService, context: AuditContext) {
  return parts
    .filter(isAggregate)
    .filter(({ rules }) => rules.unique)
    .map(({ rules }) => ({
      service,
      personal,
      rules,
      rule: ruleIdOf(rules),
      entries: entriesOf(rules),
      fold: foldOf(rules),
      prefix: `${storedNameOf(rules)}-`,
      seen: context.keep<Seen>(`unique values of ${service}.${rules.name}`),
    }));
}

/** An earlier check may have read an aggregate that has expired since. */
function forgetExpired(kinds: Kind[], envelope: Envelope): void {
  for (const stream of expiryIn(envelope)?.streams ?? [])
    kinds.find(({ seen }) => seen.get(stream))?.seen.set(stream, { version: 0 });
}

function evolve({ fold }: Kind, before: Seen | undefined, event: Named): Seen['folded'] {
  if (before && !before.folded) return undefined;
  try {
    const encoded = encodeState(fold.evolve(before?.folded ? decodeState(before.folded.json) : fold.initial, event));
    return encoded.type === 'encoded' ? { json: encoded.json } : undefined;
  } catch {
    return undefined;
  }
}

function judge(
  kind: Kind,
  { levels, owners }: { levels: StateTable<unknown>; owners: StateTable<string> },
  finding: Finding,
): void {
  const find = (name: string) => levels.get(`${kind.service} ${name}`);
  const isReserved = (stream: string, digest = '') => reservationLevels.pick(find, digest).streams.includes(stream);
  for (const [stream, { version, folded }] of kind.seen.entries()) {
    if (version === 0) continue;
    const digests = digestsOf(kind, holdingLevels.pick(find, stream), version);
    const values = folded ? computableValuesOf(kind.rules, decodeState(folded.json)) : {};
    const findFault = (field: string, key: string) => {
      const tenant = tenantOfReservation(key, stream.slice(kind.prefix.length));
      const names = [values[key], digests?.[key]].flatMap((text) => (text ? JSON.stringify([tenant, key, text]) : []));
      const owner = names.map((name) => owners.get(name)).find((each) => each !== undefined);
      for (const name of names) owners.set(name, owner ?? stream);
      if (owner) return `has the same ${field} as ${owner}`;
      // Stored acknowledgements know a breach by this text, so its words must stay.
      return names.length > 0 && digests && !isReserved(stream, digests[key]) ? `has not claimed its ${field}` : [];
    };
    const faults = kind.entries.flatMap(({ field, keys }) => keys.flatMap((key) => findFault(field, key)).slice(0, 1));
    for (const fault of faults) finding.breaches.add(stream, fault);
    finding[digests ? 'judged' : 'inFlight'] += 1;
  }
}

/**
 * A service that runs from a bundle has another source text, and so another rule id. The newest digests count then,
 * unless they are from a release in which a value did not hold across tenants yet.
 */
function digestsOf(kind: Kind, holding: Holding, version: number): ByField | undefined {
  if (holding.version !== version) return undefined;
  const hasAllKeys = ({ digests }: { digests: ByField }) =>
    kind.entries.every(({ field, keys }) => !digests[field] || keys.every((key) => digests[key]));
  return (holding.rules.findLast(({ rule }) => rule.startsWith(kind.rule)) ?? holding.rules.findLast(hasAllKeys))
    ?.digests;
}
