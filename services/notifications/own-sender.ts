import type { PortDefinition } from '@tradewind/declaration/part.ts';
import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { port } from 'tradewind';
import type { Sender } from './sender.ts';
import { notificationsService } from './service.ts';

/** Builds the notifications service with a sender of your own. In the simulation and in tests, nothing is sent. */
export function notificationsThrough({
  uses = [],
  open,
}: Pick<PortDefinition<Sender>, 'uses' | 'open'>): DeclaredService {
  return notificationsService(
    port<Sender>('sender', { uses, open, simulate: () => ({ send: () => Promise.resolve() }) }),
  );
}
