import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import type { Port, PortPerson } from '../parts/part.ts';
import { subjectSchema } from './subject.ts';

const requestSchema = z.strictObject({ subject: subjectSchema });

const holdingSchema = z.strictObject({
  port: z.string(),
  data: z.unknown().optional().meta({ description: 'Absent if the port has nothing about the person.' }),
  error: z.string().optional().meta({ description: 'Why nobody can say what the port has.' }),
});

/** What a port has about a person. */
export type PortHolding = z.infer<typeof holdingSchema>;

const UNDECLARED = "it has a database, and lacks the option `people`: give it `export` and `erase` there, or 'none'";

/** Creates the routes by which a service's ports take part in an export and an erasure, if any may have data of people. */
export function portsRoutes(service: string, ports: readonly Port[], adapterOf: (port: Port) => unknown): Route[] {
  const concerned = ports.filter(({ people, database }) => (people === undefined ? database : people !== 'none'));
  if (concerned.length === 0) return [];
  const answer = async (person: PortPerson, erases: boolean) => {
    const asked = concerned.map((port) => askPort(port, adapterOf(port), person, erases));
    return { status: 200 as const, body: { ports: await Promise.all(asked) } };
  };
  const shared = {
    path: `/personal-data/${service}/ports`,
    tag: 'Personal data',
    audience: 'public' as const,
    roles: ['operator' as const],
    tenanted: true,
    responses: { 200: { description: 'Each port.', schema: z.strictObject({ ports: z.array(holdingSchema) }) } },
    problems: [],
  };
  return [
    defineRoute({
      ...shared,
      method: 'GET',
      operationId: `findPersonInPortsOf${pascalCase(service)}`,
      summary: `What the ports of ${service} have about a person.`,
      priority: -1,
      query: requestSchema,
      handle: ({ query, caller }) => answer({ id: query.subject, tenant: caller.tenant }, false),
    }),
    defineRoute({
      ...shared,
      method: 'POST',
      operationId: `erasePersonInPortsOf${pascalCase(service)}`,
      summary: `Erase a person in the ports of ${service}, and get what has stayed.`,
      body: requestSchema,
      handle: ({ body, caller }) => answer({ id: body.subject, tenant: caller.tenant }, true),
    }),
  ];
}

async function askPort(port: Port, adapter: unknown, person: PortPerson, erases: boolean): Promise<PortHolding> {
  const { name, people } = port;
  if (typeof people !== 'object') return { port: name, error: UNDECLARED };
  try {
    if (erases) await people.erase(adapter, person);
    const data: unknown = await people.export(adapter, person);
    const isEmpty = data === undefined || data === null || (Array.isArray(data) && data.length === 0);
    return isEmpty ? { port: name } : { port: name, data };
  } catch (error) {
    return { port: name, error: errorMessage(error) };
  }
}
