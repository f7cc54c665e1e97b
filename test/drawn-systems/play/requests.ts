import type { Design, Part } from '../design/design.ts';
import { partNamed } from '../design/lookups.ts';
import { otherThan, SECRET, toMark, type Action, type Data, type Visit } from '../design/visits.ts';
import type { Request } from './client.ts';

export function tenantOf(design: Design, visit: Visit): string | undefined {
  return design.tenants && visit.tenant;
}

/** Returns the data of a write. A saga's input has the saga's name as its path, and all other data has `route`. */
export function toData(design: Design, visit: Visit, action: Action): Data {
  const { name, customer } = visit;
  const tenant = tenantOf(design, visit);
  const isIntrusion = action.intrudes && action.does === 'do';
  return {
    caseId: name,
    thingId: isIntrusion ? `${otherThan(customer)}-0` : `${customer}-${visit.thing}`,
    customerId: customer,
    amount: action.amount,
    mark: toMark(tenant, customer, `${name}.${action.number}`),
    path: partNamed(design, action.part).kind === 'saga' ? action.part : 'route',
    secret: SECRET,
    ...(design.personal && { note: toMark(tenant, customer, 'private') }),
    ...(design.discount && action.discount !== undefined && { discount: action.discount }),
  };
}

export function toRequest(design: Design, visit: Visit, action: Action): Request {
  const request = toRequestWithToken(design, visit, action);
  const { customer, roles = ['customer'], tenant = '' } = request;
  if (!design.identifies || customer === undefined) return request;
  const user = `${customer}.${roles[0]}.${tenant}`;
  const credentials: Record<string, string> =
    design.identifies === 'cookie' ? { cookie: `user=${user}`, 'sec-fetch-site': 'same-origin' } : { 'x-user': user };
  return { ...request, isIdentified: true, headers: { ...request.headers, ...credentials } };
}

function toRequestWithToken(design: Design, visit: Visit, action: Action): Request {
  const part = partNamed(design, action.part);
  const data = toData(design, visit, action);
  const tenant = tenantOf(design, visit);
  const isWrite = action.does === 'do' || action.does === 'undo';
  const caller = {
    tenant,
    ...callerFor(part, action.intrudes && !isWrite ? otherThan(visit.customer) : visit.customer),
  };
  if (action.does === 'read') return { method: 'GET', path: `/${part.name}/${idIn(part, data)}`, ...caller };
  const post = { method: 'POST', key: `${visit.name}.${action.number}`, ...caller } as const;
  if (action.does === 'cancel') return { ...post, path: `/${part.name}/${data.caseId}/cancel`, body: {} };
  const { caseId, ...reply } = data;
  if (action.does === 'reply') return { ...post, path: `/${part.name}/${caseId}/reply`, body: reply };
  return { ...post, path: `/${part.name}/${action.does}`, ...contentOf(part, action, { tenant, data }) };
}

function contentOf(part: Part, { waits }: Action, item: { tenant: string | undefined; data: Data }): Partial<Request> {
  if (part.kind === 'source') return { inlet: 'source', path: part.name, body: item };
  if (part.kind === 'webhook')
    return { inlet: 'webhook', headers: { 'x-signature': 'signed' }, body: part.isBatched ? { items: [item] } : item };
  const { secret, ...withoutSecret } = item.data;
  const isFixed = 'access' in part && part.access?.listsTaken && !('ownShape' in part);
  return { body: isFixed ? withoutSecret : item.data, ...(waits && { headers: { prefer: 'wait=2' } }) };
}

/** Returns who calls the routes of a part on behalf of a customer. */
function callerFor(part: Part, customer: string): Pick<Request, 'customer' | 'roles'> {
  if (!('access' in part) || !part.access) return {};
  return part.access.who === 'staff' ? { customer, roles: ['clerk'] } : { customer };
}

/** Returns the id of the aggregate, saga or row that data is about. */
export function idIn(part: Part, data: Data): string {
  if (part.kind === 'aggregate') return data[part.id];
  return data[part.kind === 'view' ? part.key : 'caseId'];
}
