import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder, wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PersonalField } from '@tradewind/messages/personal.ts';
import { tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import { toStreamId } from '../../parts/stream-id.ts';
import { erasureSchema, SubjectErased } from '../../privacy/erasure-journal.ts';
import { PersonalMessages, valuesOf } from '../../privacy/personal-messages.ts';
import { isTenantSubject } from '../../privacy/tenant-erasure.ts';
import { expiringOf, idsExpiredBy, type Expiring } from '../../retention/expires-with.ts';
import { firstOf, type Tenants } from '../../tenants/tenants.ts';
import { factsOf } from '../../views/fold/facts.ts';
import { tableErrors } from '../errors.ts';
import type { Projection } from './definition.ts';

/** A call of the user's code, with the tenant whose rows it reaches. */
export interface Call {
  tenant: string | undefined;
  run(db: unknown): PromiseLike<unknown> | undefined;
}

/** A saga or an aggregate that has expired, with its scoped id. */
export type Expired = Expiring & { id: string };

/** What an event means for a projection. People are named as the key store names them. */
export type Effect =
  | { type: 'none' }
  | { type: 'erasure'; subject: string }
  /** `toCall` gets those of the event's `subjects` who are erased, and hides their values from the handler. */
  | { type: 'event'; subjects: string[]; toCall(erased: ReadonlySet<string>): Call };

export function isErasure({ type }: Envelope): boolean {
  return type.startsWith(`${SubjectErased.definition.type}.`);
}

/** The pure core of a projection: it upcasts events, and decides which personal values a handler may see. */
export class Effects {
  readonly #projection: Projection;
  readonly #tenants: Tenants | undefined;
  readonly #personal: PersonalMessages;
  readonly #decoder;

  constructor(projection: Projection, tenants: Tenants | undefined) {
    this.#projection = projection;
    this.#tenants = tenants;
    const { handlers } = projection;
    const messages = handlers.map(({ event }) => event);
    this.#personal = new PersonalMessages({ messages, inputs: [], rows: [], hasTenants: tenants !== undefined });
    this.#decoder = new Decoder(
      handlers.map((each) => ({ ...each, type: each.event.type, definition: each.event.definition })),
    );
  }

  /** @throws CodedError `message-from-the-future`, or what an upcaster throws */
  of(envelope: Envelope): Effect {
    const mayRead = this.#projection.definition.erase !== undefined;
    if (mayRead && isErasure(envelope)) return toErasure(envelope);
    const found = this.#decoder.find(envelope);
    if (!found) return this.#expiryOf(envelope);
    const { service, type, definition } = found.event;
    const { data } = this.#decoder.decode(mayRead ? envelope : this.#personal.blank(envelope));
    // The marks of the current version also cover a value that an earlier version has stored in clear.
    const current = { ...envelope, type: wireType(definition), data: structuredClone(data) };
    const values = valuesOf((replace) => this.#personal.replace(current, replace));
    const tenant = envelope.tenant ?? firstOf(this.#tenants);
    const facts = { ...factsOf({ service, type }, envelope), tenant };
    const call = (seen: unknown): Call => ({ tenant, run: (db) => found.handle(db as never, seen as never, facts) });
    if (mayRead) {
      const hide = (erased: ReadonlySet<string>) =>
        this.#personal.replace(current, ({ field, subject, value }) => (erased.has(subject) ? field.erased : value));
      const subjects = [...new Set(values.map(({ subject }) => subject))];
      return { type: 'event', subjects, toCall: (erased) => call(hide(erased).data) };
    }
    for (const field of new Set(values.map((each) => each.field)))
      withhold(current.data, field.path, () => this.#refuseField(`${field.name} of ${service}.${type}`));
    return { type: 'event', subjects: [], toCall: () => call(current.data) };
  }

  hasHandler(envelope: Envelope): boolean {
    return this.#decoder.find(envelope) !== undefined;
  }

  /** Returns an event with placeholders for its personal values. */
  blank(envelope: Envelope): Envelope {
    return this.#personal.blank(envelope);
  }

  /** Returns the scoped id that a handled event has in a field. An event that cannot be decoded has none, and fails when it is folded. */
  idIn(envelope: Envelope, field: string): string | undefined {
    try {
      return (
        this.#decoder.find(envelope) &&
        toStreamId(envelope.tenant, asRecord(this.#decoder.decode(envelope).data)[field])
      );
    } catch {
      return undefined;
    }
  }

  #expiryOf(envelope: Envelope): Effect {
    const kinds = expiringOf(this.#projection.folds);
    return this.removalOf(
      envelope,
      kinds.flatMap((kind) => idsExpiredBy(envelope, kind).map((id) => ({ ...kind, id }))),
    );
  }

  /** Returns the calls of `remove`, for the tenant of an event. */
  removalOf(envelope: Envelope, due: Expired[]): Effect {
    const { expiresWith } = this.#projection.definition;
    if (due.length === 0 || typeof expiresWith !== 'object') return { type: 'none' };
    const run = async (db: unknown) => {
      for (const { service, name, id } of due) await expiresWith[`${service}.${name}`]?.remove(db, unscopedId(id));
    };
    return { type: 'event', subjects: [], toCall: () => ({ tenant: envelope.tenant ?? firstOf(this.#tenants), run }) };
  }

  /** Returns the call of `erase` for a person. */
  erasureOf(subject: string): Call {
    const [named, id] = this.#tenants ? [tenantOf(subject), unscopedId(subject)] : [undefined, subject];
    const tenant = named === undefined || named === '.' ? firstOf(this.#tenants) : named;
    return { tenant, run: (db) => this.#projection.definition.erase?.(db, id) };
  }

  #refuseField(field: string): never {
    const fault = `the projection ${this.#projection.name} reads the personal field ${field}: give it the function "erase", or leave the field out`;
    throw tableErrors.error('projection-invalid', fault);
  }
}

/** The deletion of a tenant is on record as an erasure too. It takes the tenant's rows itself. */
function toErasure({ data }: Envelope): Effect {
  const { subject } = erasureSchema.parse(data);
  return isTenantSubject(subject) ? { type: 'none' } : { type: 'erasure', subject };
}

/** Replaces each value at a path by a getter, so that a handler cannot store a placeholder by mistake. */
function withhold(data: unknown, [step, ...rest]: PersonalField['path'], get: () => never): void {
  if (typeof data !== 'object' || data === null) return;
  for (const key of Object.keys(data).filter((each) => step === null || step === each)) {
    if (rest.length === 0) Object.defineProperty(data, key, { get });
    else withhold(Reflect.get(data, key), rest, get);
  }
}
