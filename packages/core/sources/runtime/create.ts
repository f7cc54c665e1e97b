import { actAs } from '@tradewind/chassis/acting.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { parkingProblems, parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import { answerRefusals } from '../../http/write-request.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { Deliveries, OUTCOMES } from '../../webhooks/runtime/deliveries.ts';
import type { RecordFacts, Source, SourcePart } from '../source.ts';
import { SourceReader } from './reader.ts';
import { checkRecord, readRecord } from './records.ts';

/** How many keys of one batch are handled at the same time. */
const KEYS_AT_ONCE = 32;

const RECORD_INVALID = { status: 422, title: 'The record does not fit its schema', help: '`detail` names the field.' };

type Take<Item> = (
  item: Item,
  facts: RecordFacts,
  traceparent: string | undefined,
  sent?: Buffer,
) => ReturnType<Deliveries['take']>;

/** Creates the consumer of a source. Each record is taken as a webhook's delivery is, or parked as an event is. */
export function createSource<Item>(part: SourcePart<Item>, context: PartContext): CreatedPart<undefined> {
  const { definition, storedAs, contract, variables } = part;
  const hasCluster = context.use(variables.cluster)[part.source.brokersVariable] !== undefined;
  const kafkaGroup = context.use(variables.naming)[variables.groupVariable] || part.source.group;
  const source = { ...part.source, hasCluster, kafkaGroup };
  const { name, group } = source;
  const { lot, runtime, use } = context;
  const { tracer } = runtime;
  const deliveries = new Deliveries(context, {
    ...definition,
    kind: 'source',
    name,
    storedAs,
    commands: contract.commands,
  });
  const take: Take<Item> = (item, facts, traceparent, sent) => {
    const entry = {
      id: () => definition.id(item, facts),
      tenant: () => definition.tenant?.(item, facts),
      messages: () => definition.handle(item, facts),
    };
    return deliveries.take([entry], traceparent, sent);
  };
  const plain = async ({ envelope }: LogRecord) => {
    const read = await readRecord(envelope, definition, use);
    const principal = { authtype: 'service_account', authid: name } as const;
    if (read) await actAs(principal, () => take(read.item, read.facts, envelope.traceparent, read.value));
  };
  const handle = tracer ? traceHandling(plain, { tracer, system: 'kafka', group }) : plain;
  const parking = new Parking({ lot, group, ...runtime });
  const reader = new SourceReader({ ...source, from: definition.from }, context);
  return {
    routes: [
      statusRoute(source, reader),
      feedRoute(source, definition.record, take, context),
      ...parkingRoutes({ lot, group, operation: pascalCase(group), ...runtime }),
    ],
    problems: { ...parkingProblems, 'record-invalid': RECORD_INVALID },
    start: () => [
      // Records without a key keep the order of their partition.
      reader.start((batch) => parking.handleBatch(batch, { width: batch.some(hasNoKey) ? 1 : KEYS_AT_ONCE }, handle)),
      startRedriver({ parking, ...runtime, handle }),
    ],
  };
}

const hasNoKey = ({ key, envelope }: LogRecord) => key === envelope.id;

const forOperators = { tag: 'Sources', audience: 'public' as const, roles: ['operator' as const], problems: [] };

function statusRoute({ name, topic, group }: Source, reader: SourceReader): Route {
  const schema = z.object({
    topic: z.string(),
    group: z.string(),
    lag: z.int().optional(),
    fault: z.string().optional(),
    warnings: z.array(z.string()).optional(),
  });
  return defineRoute({
    ...forOperators,
    method: 'GET',
    path: `/sources/${name}`,
    operationId: `get${pascalCase(name)}Source`,
    summary: `How many records the source ${name} has yet to read, or why it reads none.`,
    responses: { 200: { description: 'It has `lag` or `fault`.', schema } },
    handle: async () => ({ status: 200, body: { topic, group, ...(await reader.status()) } }),
  });
}

function feedRoute<Item>({ name }: Source, record: z.ZodType<Item>, take: Take<Item>, { runtime }: PartContext): Route {
  return defineRoute({
    ...forOperators,
    method: 'POST',
    path: `/sources/${name}/records`,
    operationId: `feed${pascalCase(name)}Source`,
    summary: `Hands the source ${name} a decoded record without Kafka: on a laptop, or to correct a dropped one.`,
    query: z.object({ key: z.string().optional() }).catchall(z.string()),
    problems: ['record-invalid'],
    body: z.unknown(),
    responses: { 200: { description: 'The record is taken.', schema: z.object({ outcome: z.enum(OUTCOMES) }) } },
    async handle(request) {
      const {
        body,
        query: { key, ...headers },
        requestId,
        traceparent,
      } = request;
      const facts = { key, headers, time: runtime.clock.now(), position: `by-hand@${requestId}` };
      const taking = take(checkRecord(record, body), facts, traceparent);
      return answerRefusals(
        request,
        taking.then((outcome) => ({ status: 200, body: { outcome } })),
      );
    },
  });
}
