import type { Route } from '@tradewind/chassis/http/route.ts';
import { abilitiesOf } from '@tradewind/core/sagas/abilities.ts';
import { stepsOf } from '@tradewind/core/sagas/domain/roster.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { listOwnRoutes } from '@tradewind/core/systems/runtime/manifest.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { personalFieldsOf } from '@tradewind/messages/personal.ts';
import type { z } from 'zod';
import { foldRecordsOf } from './folds.ts';
import { sagasOf } from './part-record.ts';
import {
  keyOf,
  keyOfMessage,
  messagesKnownTo,
  recordOf,
  type MarkRecord,
  type RouteRecord,
  type ServiceRecord,
} from './record.ts';
import { describeSchema, type Schema } from './schema/describe.ts';

/** Returns the record that `contracts record` writes: what a start remembers, and what a rollback and clients depend on. */
export function releaseRecordOf(declared: DeclaredService): ServiceRecord {
  const sagas = sagasOf(declared).map(({ definition }) => {
    const { knows, plan } = abilitiesOf(definition);
    return { name: definition.name, knows: knows.toSorted(), runs: stepsOf(plan).sort() };
  });
  const events = Object.values(declared.contract.events);
  const routes = listOwnRoutes(declared).map(toRouteRecord);
  const [record, folds] = [recordOf(declared), foldRecordsOf(declared)];
  const marks = new Map(messagesKnownTo(declared).map((each) => [keyOfMessage(each), markRecordsOf(each)]));
  return {
    ...record,
    messages: record.messages.map((each) => ({ ...each, personal: marks.get(keyOf(each)) })),
    release: {
      sagas,
      ...(declared.retention && { retention: declared.retention }),
      schedules: declared.parts.flatMap(({ kind, name }) => (kind === 'schedule' && name ? [name] : [])).sort(),
      retired: events.flatMap((event) => (asRecord(event).retired ? [event.definition.type] : [])).sort(),
      routes: routes.sort((a, b) => (`${a.path} ${a.method}` < `${b.path} ${b.method}` ? -1 : 1)),
      ...(folds.length > 0 && { folds }),
    },
  };
}

function markRecordsOf({ definition: { type, versions } }: Pick<EventType, 'definition'>): MarkRecord[] {
  return versions.flatMap((schema, at) =>
    personalFieldsOf(type, schema).map(({ name: field, subject, setting }) => ({
      version: at + 1,
      field,
      subject,
      ...(setting && { setting }),
    })),
  );
}

function toRouteRecord({ method, path, roles, idempotent, headers = [], ...route }: Route): RouteRecord {
  const needed = [...(idempotent ? ['idempotency-key'] : []), ...headers.map((name) => name.toLowerCase())];
  const schemas = (['params', 'query', 'body'] as const).flatMap((place) => {
    const schema = tryToDescribe(route[place]);
    return schema ? [[place, schema] as const] : [];
  });
  return { method, path, roles: roles.toSorted(), headers: needed.sort(), ...Object.fromEntries(schemas) };
}

/** A hand-written route may have a schema that JSON Schema cannot express. It is then not compared. */
function tryToDescribe(schema: z.ZodType | undefined): Schema | undefined {
  try {
    return schema && describeSchema(schema);
  } catch {
    return undefined;
  }
}
