import { scopedTarget } from '@tradewind/messages/tenant.ts';
import type { RebuildAction } from '../plan/faults.ts';
import { OPERATOR, type Clients } from './clients.ts';
import type { GatewayRequest } from './gateway-client.ts';

const REBUILD_REQUESTS: Record<RebuildAction | 'start', Pick<GatewayRequest, 'method' | 'path'>> = {
  start: { method: 'POST', path: '/rebuild' },
  'from-scratch': { method: 'POST', path: '/rebuild?from=scratch' },
  back: { method: 'POST', path: '/rebuild?from=retired' },
  discard: { method: 'DELETE', path: '/rebuild' },
  'drop-old': { method: 'DELETE', path: '/retired' },
};

/** The actions of a simulated human operator that apply to any system, such as redriving, resuming and rebuilding. */
export class Operators {
  readonly #clients: Clients;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** Requests the rebuild of a view, or changes a running one, without retries. */
  rebuild(view: string, how: RebuildAction | 'start' = 'start'): void {
    const { method, path: tail } = REBUILD_REQUESTS[how];
    const path = view + tail;
    this.#clients.start(async () => {
      const body = method === 'POST' && { body: {} };
      const reply = await this.#clients.gateway.sendOnce({ method, path, as: OPERATOR, key: 'none', ...body });
      if (reply) this.#clients.expectStatus(reply, [202, 204, 409, 503, 504], `${method} ${path}`);
    });
  }

  redrive(group: string): void {
    this.#post(`/parked/${group}/redrive`, [202]);
  }

  /** Resumes a saga whose compensation has failed. */
  resume(saga: string, id: string): void {
    this.#post(
      scopedTarget(id, (own) => `/sagas/${saga}/${own}/resume`),
      [202, 409],
    );
  }

  /** Cancels a saga, unless it is at a step that cannot be undone. */
  cancel(saga: string, id: string): void {
    this.#post(`/sagas/${saga}/cancellations`, [200], { dryRun: false, ids: [id] });
  }

  #post(path: string, statuses: number[], body = {}): void {
    this.#clients.start(async () => {
      const reply = await this.#clients.gateway.send({ method: 'POST', path, as: OPERATOR, body });
      this.#clients.expectStatus(reply, statuses, `POST ${path}`);
    });
  }
}
