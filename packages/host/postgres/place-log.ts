import { configErrors } from '@tradewind/chassis/config.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { LogHolder } from '@tradewind/event-store/postgres/hold-log.ts';
import type { Holding } from '@tradewind/log/postgres/holding.ts';
import { storeNameOf } from '@tradewind/log/postgres/stores.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { startupErrors } from '../errors.ts';

/** `stores-if-new` is `stores` for a log without records. Without a layout, a store does what the other stores do. */
export type LogLayout = 'copies' | 'stores' | 'stores-if-new' | undefined;

interface Options {
  service: string;
  /** The URL of the service's store. */
  url: string;
  store: LogHolder;
  log: Holding;
  layout: LogLayout;
}

const RESTORE_TOGETHER = 'with LOG_LAYOUT=stores, all databases must be restored together, from one backup';

/** Creates the function that lets a service's store hold its topic, if it should, or finishes an interrupted switch. */
export function placeLog({ service, url, store, log, layout }: Options): NonNullable<ServicePorts['placeLog']> {
  const topic = topicOf(service);
  return async ({ derivesEvents, agreesWithLog }) => {
    // The store is asked first, since another process that switches it changes the log first.
    const holds = await store.holdsLog();
    const found = await log.describeHolding(topic);
    if (holds && !found.isHeld)
      throw startupErrors.error('data-orphaned', `the log is older than the store of ${service}: ${RESTORE_TOGETHER}`);
    if (!found.isHeld && (derivesEvents || !agreesWithLog || !isWanted(layout, found))) return false;
    if (derivesEvents)
      throw configErrors.error('config-invalid', `${service} cannot have derivedEvents: its store is also its log`);
    if (await log.isAheadOfStore(topic))
      throw startupErrors.error('data-orphaned', `${service} lacks events that others have read: ${RESTORE_TOGETHER}`);
    if (holds) return true;
    const firsts = await log.handOver(topic, storeNameOf(url));
    await store.holdLog(await store.pinPartitions(firsts.length), firsts);
    return true;
  };
}

function isWanted(
  layout: LogLayout,
  { hasHeldTopics, isEmpty }: { hasHeldTopics: boolean; isEmpty: boolean },
): boolean {
  if (layout === 'copies') return false;
  return layout === 'stores' || hasHeldTopics || (layout === 'stores-if-new' && isEmpty);
}
