import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { loadPages } from '@tradewind/event-store/stream-pages.ts';
import { explainUnknownId } from '@tradewind/event-store/unknown-id.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { attributionOf } from '@tradewind/messages/principal.ts';
import { scopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { describeRoute } from '../../http/describe-route.ts';
import { NOTHING, optional } from '../../http/optional.ts';
import { toTenantedSpec } from '../../http/route.ts';
import { streamId } from '../../http/write-request.ts';
import type { PartContext } from '../../parts/part.ts';
import { storedNameOf } from '../../parts/stored-names.ts';
import { foldOf, type AggregateRules } from '../../state/fold.ts';
import { toShownState } from '../../state/snapshot.ts';

const SHOWN_EVENTS = 20;
const VERSION = /^\d{1,9}$/;
const time = z.iso.datetime({ offset: true });

const query = z.strictObject({
  optional,
  at: z
    .union([z.string().regex(VERSION), time], 'Write a version, or a time such as 2026-01-31T09:00:00Z')
    .optional()
    .meta({ description: 'A version, or a time with its zone. Default: now.' }),
});

const pastStateSchema = z.strictObject({
  id: z.string(),
  version: z.int().min(0).meta({ description: 'The number of events that this state is folded from.' }),
  latest: z.int().min(1).meta({ description: 'The version that the aggregate has now.' }),
  state: z.unknown(),
  events: z
    .array(
      z.strictObject({
        version: z.int(),
        time: z.string(),
        type: z.string(),
        correlationId: z
          .string()
          .meta({ description: 'The id of the saga that has caused it, or else that of the aggregate.' }),
        by: z.string(),
        roles: z
          .array(z.string())
          .optional()
          .meta({ description: "The roles of the system's own that the caller had." }),
        data: z.unknown(),
      }),
    )
    .meta({ description: `The last ${SHOWN_EVENTS} of those events, oldest first.` }),
});

export type PastState = z.infer<typeof pastStateSchema>;

/** Creates the route for operators that folds an aggregate's events up to a version or a time, by today's `evolve`. */
export function pastStateRoute(rules: AggregateRules, context: PartContext): Route {
  const { service, events: types } = context.contract;
  const decoder = new Decoder(Object.values(types));
  const { initial, evolve } = foldOf(rules);
  const foldUpTo = async (stream: string, at: string | undefined) => {
    let [state, past, latest] = [initial, [] as Envelope[], 0];
    for await (const { events, version } of loadPages(context.store, { stream })) {
      const end = events.findIndex((event) => isAfter(event, at));
      const taken = end < 0 ? events : events.slice(0, end);
      state = taken.reduce((before, event) => evolve(before, decoder.decode(event)), state);
      [past, latest] = [[...past, ...taken].slice(-SHOWN_EVENTS), version];
      if (end >= 0) break;
    }
    return { state, past, latest };
  };
  const spec = toTenantedSpec('get', `/aggregates/${service}.${rules.name}/{id}`, {});
  return defineRoute({
    ...describeRoute(context, spec, `The state of one ${rules.name} at a version or a time.`),
    tag: 'Aggregates',
    method: 'GET',
    params: z.strictObject({ id: streamId }),
    query,
    responses: { 200: { description: 'Its state then.', schema: pastStateSchema }, 204: NOTHING },
    problems: ['aggregate-unknown'],
    async handle({ params: { id }, query: { at, optional: isOptional }, tenant }) {
      const { past, state, latest } = await foldUpTo(`${storedNameOf(rules)}-${scopedId(tenant, id)}`, at);
      if (latest === 0 && isOptional) return { status: 204 };
      if (latest === 0) {
        const why = await explainUnknownId(context.store, storedNameOf(rules), tenant, id);
        throw new Problem('aggregate-unknown', `There is no such ${rules.name}.${why}`);
      }
      const events = past.map((event) => ({
        version: event.streamversion ?? 0,
        time: event.time,
        correlationId: event.correlationid,
        ...decoder.decode(event),
        ...attributionOf(event),
      }));
      const version = events.at(-1)?.version ?? 0;
      return { status: 200, body: { id, version, latest, state: toShownState(state), events } };
    },
  });
}

/** The clocks of writers may differ, so a time ends the fold at the first event that is later. */
function isAfter({ streamversion = 0, time }: Envelope, at: string | undefined): boolean {
  if (at === undefined) return false;
  return VERSION.test(at) ? streamversion > Number(at) : Date.parse(time) > Date.parse(at);
}
