import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { defineRoute, type RouteRequest } from '@tradewind/chassis/http/route.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { within } from '@tradewind/chassis/tracer.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { createLookups } from '../../routes/runtime/lookups.ts';
import { toStoredTenant } from '../../tenants/tenants.ts';
import type { Credentials, Identify } from '../identify.ts';
import { credentialsSchema, IDENTIFY_PATH, userSchema, verdictSchema, type Verdict } from '../protocol.ts';

type User = NonNullable<Verdict['user']>;

/** Creates the internal route at which the gateway asks who calls. */
export function createIdentify(definition: Identify['definition'], context: PartContext): CreatedPart<undefined> {
  const own = { method: 'POST', path: IDENTIFY_PATH, uses: definition.uses } as const;
  const judge = async (request: RouteRequest<unknown, unknown, Credentials>): Promise<Verdict> => {
    const named = definition.tenantOf?.(request.body);
    const tenant = named ? toStoredTenant(context.tenants, subjectToId(named)) : undefined;
    const lookups = createLookups(own, context, { ...request, ...tenantField(tenant) }, {});
    const found = await inTenant(tenant, () => definition.caller(request.body, lookups));
    if (!found) return {};
    const user = toUser(found, named);
    return context.personal && (await isErased(context, user)) ? { reason: 'This user was erased.' } : { user };
  };
  const route = defineRoute({
    method: own.method,
    path: own.path,
    operationId: 'identifyCaller',
    summary: 'Says whom the credentials of a request name.',
    tag: 'service',
    audience: 'internal',
    roles: ['service'],
    body: credentialsSchema,
    responses: { 200: { description: 'The user, if there is one.', schema: verdictSchema } },
    problems: [],
    async handle(request) {
      const judging = within(context.runtime.tracer, request.traceparent, () => judge(request));
      return { status: 200, body: await judging.catch(toRefusal) };
    },
  });
  return { routes: [route] };
}

/** A login may still know a person whose key is destroyed. */
function isErased({ personal, tenants }: PartContext, user: User): Promise<boolean> | undefined {
  const tenant = user.tenant ? toStoredTenant(tenants, subjectToId(user.tenant)) : undefined;
  return inTenant(tenant, () => personal?.isErased(subjectToId(user.customer)));
}

/** @throws TypeError, since a wrong result must let nobody in */
function toUser(found: unknown, tenant: string | undefined): User {
  const { data: user, error } = userSchema.safeParse(found);
  if (error)
    throw new TypeError(`the caller of identify must be { customer, roles, tenant }: ${z.prettifyError(error)}`);
  if (tenant && (user.tenant ?? tenant) !== tenant)
    throw new TypeError('the caller of identify has another tenant than its tenantOf');
  return tenant ? { ...user, tenant } : user;
}

function toRefusal(error: unknown): Verdict {
  if (error instanceof Refusal) return { reason: error.message };
  throw error;
}
