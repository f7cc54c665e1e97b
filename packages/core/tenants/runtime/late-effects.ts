import { kindOfLevel, LEVEL_KINDS } from '@tradewind/event-store/levels/kinds.ts';
import type { AppendEffects, LevelChange, Timer } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { mapEntries } from '@tradewind/messages/personal.ts';
import { tenantOf } from '@tradewind/messages/tenant.ts';
import type { Receipt } from '../../commands/runtime/receipt.ts';
import type { TimerData } from '../../sagas/timer.ts';
import type { TenantGate } from './gate.ts';

type Deletions = Pick<TenantGate, 'isDeleted' | 'hides'>;

/** The patterns that find the tenant in a stored name, which has none for the first tenant. PostgreSQL reads them too. */
export const TENANT_IN = {
  scope: '^([^:/ ]+)/',
  deliveryId: '^[a-z]+:([^:/]+)/',
  commandId: ':([^:/]+)/[^/]*$',
};

/** In the heartbeats of workers, these fields have a scoped text. That of a deleted tenant becomes `mask`. */
export const HEARTBEATS = {
  kinds: [LEVEL_KINDS.slowCalls],
  fields: ['oldest'],
  mask: '(deleted)',
};

/** Whether an append would store a receipt or a response of a deleted tenant. Such an append may have no event. */
export function answersDeleted({ levels = [], response }: AppendEffects, gate: Deletions): boolean {
  if (response && isNamedIn(response.scope, gate)) return true;
  return levels.some((level) => tenantsOfReceipt(level).some((tenant) => gate.isDeleted(tenant)));
}

function isNamedIn(scope: string, gate: Deletions): boolean {
  const tenant = new RegExp(TENANT_IN.scope).exec(scope)?.[1];
  return tenant !== undefined && gate.isDeleted(tenant);
}

/** The id of a reaction's command has one colon and no tenant, so the command in its receipt decides. */
function tenantsOfReceipt({ name, data }: LevelChange): (string | undefined)[] {
  if (kindOfLevel(name) !== LEVEL_KINDS.receipt) return [];
  const [id, { begun }] = [name.slice(LEVEL_KINDS.receipt.name.length), asRecord(data) as Receipt];
  if (begun) return [begun.tenant];
  const pattern = /^(webhook|source):/.test(id) ? TENANT_IN.deliveryId : TENANT_IN.commandId;
  return /:.*:/.test(id) ? [new RegExp(pattern).exec(id)?.[1]] : [];
}

/** Takes deleted tenants out of the effects that may share a commit with those of other tenants. */
export function withoutDeletedEffects(effects: AppendEffects, gate: Deletions): AppendEffects {
  const { tasks, timers, levels } = effects;
  const isHeartbeat = (name: string) => HEARTBEATS.kinds.some((kind) => kind === kindOfLevel(name));
  return {
    ...effects,
    ...(tasks && { tasks: tasks.filter(({ envelope }) => !gate.hides(envelope)) }),
    ...(timers?.set && { timers: { ...timers, set: timers.set.filter((timer) => isLiveTimer(timer, gate)) } }),
    ...(levels && { levels: levels.map((each) => (isHeartbeat(each.name) ? masked(each, gate) : each)) }),
  };
}

export function isLiveTimer({ data }: Timer, gate: Deletions): boolean {
  const { saga, nudge, id = nudge?.ids[0] } = asRecord(data) as TimerData;
  return saga === undefined || typeof id !== 'string' || !gate.isDeleted(tenantOf(id));
}

function masked<Value>(value: Value, gate: Deletions): Value {
  if (typeof value !== 'object' || value === null) return value;
  const isDeleted = (text: unknown) =>
    typeof text === 'string' && text !== '' && gate.isDeleted(text.startsWith('./') ? undefined : tenantOf(text));
  return mapEntries(value, (field, inner) =>
    HEARTBEATS.fields.includes(field) && isDeleted(inner) ? HEARTBEATS.mask : masked(inner, gate),
  );
}
