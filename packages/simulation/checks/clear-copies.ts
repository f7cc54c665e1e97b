import { decrypt, isSealed, keyIdOf, type Sealed } from '@tradewind/core/privacy/cipher.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import type { GatewayRequest } from '../client/gateway-client.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Breach } from './breach.ts';
import { findText } from './find-text.ts';

/** A shorter text may be stored by chance. */
const LEAST_LENGTH = 8;

/** A value at the end of a path through JSON. A list adds `*` to the path, as in the name of a personal field. */
interface Leaf {
  path: string[];
  value: unknown;
}

/**
 * Checks that no text of a personal field is stored in clear, where an erasure would leave it. A text that the workload or the user's
 * events also have without a mark is not judged, since it is stored in clear by their own choice.
 */
export async function checkClearCopies(
  { system, durable }: Simulation,
  requests: readonly GatewayRequest[],
): Promise<Breach[]> {
  if (!system.services.some(({ personal }) => personal)) return [];
  const events = system.services
    .flatMap(({ name }) => durable.of(name).store.events.map(({ event }) => event))
    .filter(({ type }) => !type.startsWith('tradewind.engine.'));
  const sealed = events.flatMap(({ data }) => listLeaves(data)).filter(({ value }) => isSealed(value));
  const marked = new Set(sealed.map(({ path }) => path.at(-1)));
  const sent = listLeaves(requests).filter(({ path }) => !marked.has(path.at(-1)));
  const unmarked = JSON.stringify([events, sent.map(({ value }) => String(value))]);
  const secrets = await durable.keys.find([...new Set(sealed.map(({ value }) => (value as Sealed).subject))]);
  const texts = new Map(sealed.map((leaf) => [open(leaf, secrets), leaf.path.join('.')]));
  const stored = new Map(
    system.services.map(({ name }) => {
      const { store, lot, ports } = durable.of(name);
      return [name, { store, lot, views: ports.get(viewStore) }];
    }),
  );
  return [...texts].flatMap(([text, field]) => {
    if (typeof text !== 'string' || text.length < LEAST_LENGTH || unmarked.includes(JSON.stringify(text).slice(1, -1)))
      return [];
    const [place] = findText({ ...Object.fromEntries(stored), tasks: durable.tasks }, text);
    const detail = `its value ${JSON.stringify(text)} is also stored in clear, in ${place}`;
    return place === undefined ? [] : { invariant: 'personal-values-stay-sealed', subject: field, detail };
  });
}

function listLeaves(value: unknown, path: string[] = []): Leaf[] {
  if (typeof value !== 'object' || value === null || isSealed(value) || Buffer.isBuffer(value))
    return [{ path, value }];
  return Object.entries(value).flatMap(([key, each]) => listLeaves(each, [...path, Array.isArray(value) ? '*' : key]));
}

/** @returns undefined if the person is erased, or if the field is in a record, whose keys its name does not have */
function open({ path, value }: Leaf, secrets: Map<string, string[] | 'erased'>): unknown {
  const { $sealed, subject, key } = value as Sealed;
  const own = secrets.get(subject);
  const secret = Array.isArray(own) ? own.find((each) => keyIdOf(each) === key) : undefined;
  try {
    return secret && decrypt($sealed, secret, [subject, path.join('.')]);
  } catch {
    return undefined;
  }
}
