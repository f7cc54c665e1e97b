import { useState } from 'preact/hooks';
import type { PlatformStatus, SystemView } from '../status.ts';
import { Audit } from './audit.tsx';
import { Brokers } from './brokers.tsx';
import { Flow } from './flow.tsx';
import { Ledger } from './ledger.tsx';
import { LinkedTrace } from './linked-trace.tsx';
import { Notifications } from './notifications.tsx';
import { Orders } from './orders.tsx';
import { PlaceOrder } from './place-order.tsx';
import { Replicas } from './replicas.tsx';
import { RebuildPanel } from './rebuild.tsx';
import { Throughput } from './throughput.tsx';

/** Whether a system has the routes that these panels call. */
export function hasShopRoutes({ routes }: SystemView): boolean {
  return ['/orders', '/products', '/notifications', '/history/counts', '/history/rebuild'].every((path) =>
    routes.some((route) => route.path === path),
  );
}

export function ShopPanels({ status }: { status?: PlatformStatus }) {
  const [selected, setSelected] = useState<{ orderId: string; version?: number }>();
  const select = (orderId: string, version?: number) => setSelected({ orderId, version });
  const close = () => {
    setSelected(undefined);
    document.getElementById('orders-title')?.focus(); // the button that had the focus is gone
  };
  return (
    <main>
      <Flow status={status} />
      <Replicas />
      <div class="stack">
        <Throughput status={status} />
        <Orders selected={selected?.orderId} select={select} />
        <Notifications />
      </div>
      <div class="stack">
        <LinkedTrace select={select} />
        <PlaceOrder select={select} />
        {selected && <Audit key={selected.orderId} {...selected} close={close} />}
        <Ledger />
        <RebuildPanel />
      </div>
      <Brokers status={status} />
    </main>
  );
}
