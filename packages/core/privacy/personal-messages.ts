import type { WireMessage } from '@tradewind/messages/codec.ts';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import {
  blank,
  mapEntries,
  personalFieldsOf,
  replacePersonal,
  type PersonalField,
  type PersonalValue,
  type Replace,
} from '@tradewind/messages/personal.ts';
import type { z } from 'zod';
import { isSealed, type KeyName } from './cipher.ts';

/** The wire types of the runtime's own events, which may embed other messages, begin with this. */
const ENGINE = 'tradewind.engine.';

type MessageType = Pick<EventType, 'service' | 'type' | 'definition'>;

/** The schemas of everything that a service stores, sends or reads, in which personal fields are looked for. */
export interface Described {
  messages: readonly MessageType[];
  /**
   * The input schema of each saga, with the name of the saga's streams. All inputs share one wire type, so only the
   * stream tells which schema applies.
   */
  inputs: readonly { streams: string; input: MessageType }[];
  /** The personal fields of the rows of views. */
  rows: readonly PersonalField[];
  /** Whether the service has tenants. */
  hasTenants?: boolean;
}

/** A traversal of the personal values in some data. It returns the data with each of them replaced. */
export type Walk<Data> = (replace: Replace) => Data;

/** Knows where the personal values are in the messages of one service. It is pure, and needs no key. */
export class PersonalMessages {
  /** All personal fields of the service. */
  readonly fields: readonly PersonalField[];
  readonly hasTenants: boolean;
  readonly #byType: Map<string, PersonalField[]>;
  readonly #inputs: { prefix: string; byType: Map<string, PersonalField[]> }[];

  /** Describes a service that marks no field. */
  static none(hasTenants: boolean): PersonalMessages {
    return new PersonalMessages({ messages: [], inputs: [], rows: [], hasTenants });
  }

  /** @throws CodedError `declaration-invalid` */
  constructor({ messages, inputs, rows, hasTenants = false }: Described) {
    this.hasTenants = hasTenants;
    this.#byType = new Map([...new Set(messages)].flatMap(fieldsByVersion));
    this.#inputs = inputs.map(({ streams, input }) => ({
      prefix: `${streams}-`,
      byType: new Map(fieldsByVersion({ ...input, service: streams, type: 'input' })),
    }));
    const maps = [this.#byType, ...this.#inputs.map(({ byType }) => byType)];
    this.fields = [...maps.flatMap((byType) => [...byType.values()].flat()), ...rows];
  }

  /**
   * Replaces the personal values of a message, also of the messages that it embeds.
   * @param stream the stream of an event that is not stored yet.
   * @param around the tenant of the message that embeds this one.
   */
  replace<Message extends WireMessage>(message: Message, replace: Replace, stream?: string, around?: string): Message {
    const { type, data, subject = stream, tenant = around } = message as WireMessage & { subject?: string };
    const fields = this.#byType.get(type);
    if (!fields && !type?.startsWith(ENGINE)) return message;
    const own = fields ?? this.#inputs.find(({ prefix }) => subject?.startsWith(prefix))?.byType.get(type);
    const after = own
      ? replacePersonal(own, data, replace, { tenant, hasTenants: this.hasTenants })
      : this.replaceEmbedded(data, replace, subject, tenant);
    return after === data ? message : { ...message, data: after };
  }

  /**
   * Replaces the personal values of messages that are embedded in the runtime's own data, such as a stored command with
   * its answer.
   */
  replaceEmbedded(data: unknown, replace: Replace, stream?: string, tenant?: string): unknown {
    if (typeof data !== 'object' || data === null) return data;
    if ('type' in data && typeof data.type === 'string' && 'data' in data)
      return this.replace(data as WireMessage, replace, stream, tenant);
    return mapEntries(data, (_, inner) => this.replaceEmbedded(inner, replace, stream, tenant));
  }

  /** Returns a message with the placeholder in the place of each personal value, sealed or not. */
  blank<Message extends WireMessage>(message: Message): Message {
    return this.replace(message, blank);
  }

  /** Lists the keys that a stored message needs. */
  keysIn(message: WireMessage): KeyName[] {
    return keysOf(valuesOf((replace) => this.replace(message, replace)));
  }
}

/** Lists the values that a traversal meets. */
export function valuesOf(walk: Walk<unknown>): PersonalValue[] {
  const all: PersonalValue[] = [];
  walk((found) => (all.push(found), found.value));
  return all;
}

/** Lists the keys of those values that are sealed. */
export function keysOf(values: PersonalValue[]): KeyName[] {
  return values.flatMap(({ subject, value }) => (isSealed(value) ? [{ subject, key: value.key }] : []));
}

/** Lists the personal fields of each version of a message that has some, by its wire type. */
export function fieldsByVersion(message: MessageType): [string, PersonalField[]][] {
  const { type, versions } = message.definition;
  const fieldsOf = (schema: z.ZodType, at: number): [string, PersonalField[]] => [
    `${type}.v${at + 1}`,
    personalFieldsOf(nameOf(message), schema),
  ];
  return versions.map(fieldsOf).filter(([, fields]) => fields.length > 0);
}

const marks = new WeakMap<object, PersonalField[]>();

/** Lists the personal fields of a message's current version. */
export function marksOf({ definition }: Pick<MessageType, 'definition'>): PersonalField[] {
  const fields = marks.get(definition) ?? personalFieldsOf(definition.type, definition.schema);
  marks.set(definition, fields);
  return fields;
}
