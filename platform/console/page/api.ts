import type { TraceView } from '../traces/store.ts';
import type { LedgerReport, PlatformStatus, ReplicaAction, ReplicaView, SystemView } from '../status.ts';

export interface OrderView {
  orderId: string;
  customerId: string;
  status: string;
  saga?: string;
  reason?: string;
  total: Money;
  lines: { productId: string; quantity: number }[];
  placedAt: string;
  settledAt?: string;
  version: number;
}
export interface Money {
  amount: number;
  currency: string;
}
export interface AuditEntry {
  time: string;
  event: string;
  summary: string;
  stream: string;
  version: number;
}
export interface Notification {
  orderId: string;
  customerId: string;
  kind: string;
  subject: string;
  text: string;
  at: string;
}
export interface GenerationSummary {
  counts: { orders: Record<string, number> };
  entries: number;
  digest: string;
}
export interface Rebuild {
  state: 'never' | 'running' | 'differs' | 'failed' | 'done' | 'discarding' | 'discarded';
  records: number;
  total: number;
  startedAt?: string;
  error?: { code: string; detail: string };
  comparison?: {
    equal: boolean;
    live: GenerationSummary;
    candidate: GenerationSummary;
    differing: number;
    examples: string[];
  };
  generations: { name: string; orders: number; records: number }[];
}
export interface Product {
  productId: string;
  name: string;
  price: Money;
  available: number;
}

/** `key`: under which it is placed once, however often it is sent. */
export interface NewOrder {
  key: string;
  customerId: string;
  paymentMethod: string;
  lines: { productId: string; quantity: number }[];
}

/** An answer that is not 2xx, as RFC 9457 tells it. */
export class ApiProblem extends Error {
  readonly status: number;
  constructor(status: number, title: string) {
    super(title);
    this.status = status;
  }
}

/** Whether it may have been done though it failed. @param before whether that was so of an earlier attempt: not every refusal says what became of it. */
export function isUncertain(error: unknown, before: boolean): boolean {
  return !(error instanceof ApiProblem) || error.status >= 500 || (before && [401, 403, 429].includes(error.status));
}

let session: Promise<string> | undefined;

async function token(): Promise<string> {
  session ??= fetch('/console/api/session')
    .then(parseResponse<{ token: string }>)
    .then((answer) => answer.token);
  session.catch(() => {
    session = undefined;
  });
  return session;
}

async function parseResponse<T>(response: Response): Promise<T> {
  if (response.status === 204) return undefined as T;
  const body = (await response.json().catch(() => ({}))) as T & { title?: string; detail?: string };
  if (response.ok) return body;
  throw new ApiProblem(response.status, body.detail ?? body.title ?? `status ${response.status}`);
}

async function call<T>(path: string, init: RequestInit = {}): Promise<T> {
  const send = async () =>
    fetch(path, { ...init, headers: { ...init.headers, authorization: `Bearer ${await token()}` } });
  const response = await send();
  if (response.status !== 401) return parseResponse<T>(response);
  session = undefined; // it expired, or the platform restarted
  return parseResponse<T>(await send());
}

function post<T>(
  path: string,
  body: unknown,
  { key = crypto.randomUUID(), ...headers }: { key?: string; traceparent?: string } = {},
): Promise<T> {
  return call<T>(path, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { 'content-type': 'application/json', 'idempotency-key': key, ...headers },
  });
}

/** Asks for a trace of what is placed by hand, however few others are traced. */
function newSampledTrace(): string {
  const id = crypto.randomUUID().replaceAll('-', '');
  return `00-${id}-${id.slice(16)}-01`;
}

export const api = {
  system: () => fetch('/console/api/system').then(parseResponse<SystemView>),
  status: () => fetch('/console/api/status').then(parseResponse<PlatformStatus>),
  replicas: () => fetch('/console/api/replicas').then(parseResponse<ReplicaView>),
  control: (replica: string, action: ReplicaAction) =>
    fetch(`/console/api/replicas/${replica}/${action}`, { method: 'POST' }).then(parseResponse<void>),
  ledger: () => fetch('/console/api/ledger').then(parseResponse<LedgerReport>),
  orders: (query: string) => call<{ items: OrderView[]; nextCursor?: string }>(`/orders?${query}`),
  order: (id: string, minVersion?: number) =>
    call<OrderView>(`/orders/${encodeURIComponent(id)}${minVersion === undefined ? '' : `?minVersion=${minVersion}`}`),
  audit: (id: string) => call<{ items: AuditEntry[] }>(`/orders/${encodeURIComponent(id)}/events`),
  trace: (id: string) => fetch(`/console/api/traces/${encodeURIComponent(id)}`).then(parseResponse<TraceView>),
  notifications: () => call<{ items: Notification[] }>('/notifications?limit=12'),
  products: () => call<{ items: Product[] }>('/products?limit=100'),
  place: ({ key, ...order }: NewOrder) =>
    post<{ orderId: string; version: number }>('/orders', order, { key, traceparent: newSampledTrace() }),
  rebuild: () => call<Rebuild>('/history/rebuild'),
  startRebuild: (query = '') => call<unknown>(`/history/rebuild?${query}`, { method: 'POST' }),
  discardRebuild: () => call<unknown>('/history/rebuild', { method: 'DELETE' }),
  dropRetired: () => call<unknown>('/history/retired', { method: 'DELETE' }),
  cancel: (id: string) => post<unknown>(`/orders/${encodeURIComponent(id)}/cancel`, {}),
};
