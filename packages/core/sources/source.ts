import { kafkaConfig } from '@tradewind/log/kafka/config.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfSome } from '@tradewind/messages/named-field.ts';
import { toVariable } from '@tradewind/messages/names.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { z } from 'zod';
import { dispatcher } from '../commands/dispatcher.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Part, PartContext, Settings } from '../parts/part.ts';
import { settings } from '../parts/settings.ts';
import { toStoredName, type Renamable } from '../parts/stored-names.ts';
import type { WebhookMessage } from '../webhooks/webhook.ts';

/** What Kafka has of a record besides its value. */
export interface RecordFacts {
  /** The record's key as UTF-8. */
  key: string | undefined;
  /** The last value of each header, as UTF-8. */
  headers: Record<string, string | undefined>;
  /** The record's timestamp, in epoch milliseconds. */
  time: number;
  /** The topic, partition and offset, as `scans/0@17`, with a suffix once offsets were reused. It can be the id of a record that has none. */
  position: string;
}

export interface SourceDefinition<Item, Key, Result> extends Renamable {
  /** The Kafka topic. Default: the source's name. */
  topic?: string;
  /** The schema of a decoded record. A record that does not fit is parked. */
  record: z.ZodType<Item>;
  /** Ports and settings that `decode` gets from `use`. */
  uses?: readonly Part[];
  /** Decodes a record's value. It returns `undefined` to skip the record, and throws `RetryAfter` during an outage. Default: JSON. */
  decode?(value: Buffer, context: RecordFacts & Pick<PartContext, 'use'>): unknown;
  /** Returns the record's id. Of several records with one id, only the first has an effect. */
  id(record: NoInfer<Item>, facts: RecordFacts): string;
  /** In a system with tenants: returns the tenant that a record is for. */
  tenant?(record: NoInfer<Item>, facts: RecordFacts): string;
  /** Returns a command of an aggregate, an event, a list of those, or `undefined` to ignore the record. It must be pure. */
  handle(record: NoInfer<Item>, facts: RecordFacts): Result;
  /** If `handle` returns events: their field with the id of the saga, or other thing, that they are about. */
  key?: Key;
  /** Where a new source begins to read. Default `beginning`. */
  from?: 'beginning' | 'end';
}

/** A source as the manifest lists it. */
export interface Source {
  name: string;
  topic: string;
  group: string;
  /** The variable with the brokers of the topic's cluster. Without it, the topic is on the system's own Kafka. */
  brokersVariable: string;
}

export interface SourcePart<Item = unknown> extends Part<undefined, never> {
  readonly kind: 'source';
  readonly storedAs: string;
  readonly source: Source;
  readonly contract: Contract;
  readonly definition: SourceDefinition<Item, string, Decided<Named>>;
  /** The settings of the source's cluster, and those with the variable that renames its consumer group. */
  readonly variables: { cluster: Settings; naming: Part<Record<string, string | undefined>>; groupVariable: string };
}

const OPTIONS: KnownOptions<SourceDefinition<unknown, unknown, unknown>> = {
  topic: 'plain',
  record: 'guard',
  uses: 'plain',
  decode: 'plain',
  id: 'plain',
  tenant: 'guard',
  handle: 'plain',
  key: 'plain',
  from: 'plain',
  formerly: 'plain',
};

/**
 * Declares a Kafka topic that others write. Each record becomes commands or events, once for its id.
 * @throws CodedError `declaration-invalid`
 */
export function source<
  C extends Contract,
  Item,
  Result extends Decided<WebhookMessage<C, NoInfer<Key>>>,
  Key extends string = 'the field that the option key names',
>(
  contract: C,
  name: string,
  definition: SourceDefinition<Item, Key, Result>,
): Part<undefined, NamesIn<Result> & keyof C['events']> & { source: Source } {
  checkName('a source', name);
  const doubts = reviewOptions(`the source ${name}`, definition, OPTIONS);
  const storedAs = toStoredName('source', name, { ...definition });
  const { topic = storedAs, uses = [] } = { ...definition };
  checkDefinition(name, { ...definition, topic });
  if (definition.key !== undefined)
    checkFieldOfSome(`the key of the source ${name}`, definition.key, Object.values(contract.events));
  const group = `${contract.service}.source.${storedAs}`;
  const listed = { name, topic, group, brokersVariable: toVariable(name, 'KAFKA_BROKERS') };
  const cluster = settings(
    Object.fromEntries(
      Object.entries(kafkaConfig).map(([variable, schema]) => [
        toVariable(name, variable),
        schema.describe(`As \`${variable}\`, for the cluster of the source ${name}`),
      ]),
    ),
  );
  const groupVariable = toVariable(name, 'KAFKA_GROUP');
  const naming = settings({
    [groupVariable]: z.string().optional().describe(`The consumer group of the source ${name}, if not \`${group}\``),
  });
  const part: SourcePart<Item> = {
    kind: 'source',
    name,
    storedAs,
    source: listed,
    uses: [dispatcher, cluster, naming, ...uses],
    warnings: () => doubts,
    needs: ({ service }) =>
      service === contract.service
        ? { groups: [{ name: group, parks: true, topics: [topic] }] }
        : refuseDeclaration(`${service} lists the source ${name}, which belongs to ${contract.service}`),
    contract,
    definition,
    variables: { cluster, naming, groupVariable },
  };
  return part;
}

function checkDefinition(
  name: string,
  { topic, record, id, handle, from = 'beginning' }: SourceDefinition<unknown, unknown, unknown> & { topic: string },
): void {
  if ([record?.safeParse, id, handle].some((each) => typeof each !== 'function'))
    refuseDeclaration(`the source ${name} needs the schema record, and the functions id and handle`);
  if (!/^[\w.-]{1,249}$/.test(topic))
    refuseDeclaration(`the topic of the source ${name} must be one name, of letters, digits and . _ -`);
  if (from !== 'beginning' && from !== 'end')
    refuseDeclaration(`the option from of the source ${name} must be beginning or end`);
}

/** Lists the sources of a service. */
export function sourcesOf({ parts }: { parts: readonly (Part & { source?: Source })[] }): Source[] {
  return parts.flatMap((part) => (part.kind === 'source' && part.source) || []);
}
