import { api } from './api.ts';
import { GeneralPanels } from './general-panels.tsx';
import { usePolled } from './poll.ts';
import { hasShopRoutes, ShopPanels } from './shop-panels.tsx';

export function App() {
  const status = usePolled(api.status, 1_000);
  // It is asked again, since `tradewind start --watch` may change it.
  const { value: system } = usePolled(api.system, 5_000);
  const isShop = system !== undefined && hasShopRoutes(system);
  return (
    <>
      {isShop && (
        <a class="skip" href="#orders">
          Skip to orders
        </a>
      )}
      <header>
        <h1>
          <span aria-hidden="true">◢</span> Tradewind
        </h1>
        <p>
          {status.error === undefined ? (
            <span class="badge good">live</span>
          ) : (
            <span class="badge bad" role="status">
              not answering: {status.error}
            </span>
          )}
          {status.value && (
            <span class="quiet">
              log on {status.value.brokers.log} · tasks on {status.value.brokers.tasks}
            </span>
          )}
          <a href="/docs">API</a>
        </p>
      </header>
      {isShop && <ShopPanels status={status.value} />}
      {system && !isShop && <GeneralPanels system={system} status={status.value} />}
    </>
  );
}
