import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import { verifyCallers, signCallers } from '@tradewind/chassis/http/caller-proof.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Tracer } from '@tradewind/chassis/tracer.ts';
import { customers } from '@tradewind/customers/factory.ts';
import { gateway, type GatewayManifest } from '@tradewind/gateway/service.ts';
import manifest from '@tradewind/shop/manifest.json' with { type: 'json' };
import { inventory } from '@tradewind/inventory/factory.ts';
import type { NotificationModel } from '@tradewind/notifications/model/port.ts';
import { notifications } from '@tradewind/notifications/factory.ts';
import type { ReadModel } from '@tradewind/order-history/read-model/port.ts';
import { orderHistory } from '@tradewind/order-history/factory.ts';
import { orders, type OrdersSettings } from '@tradewind/orders/factory.ts';
import type { PaymentProvider } from '@tradewind/payments/provider/port.ts';
import { payments } from '@tradewind/payments/factory.ts';
import { Registry } from 'prom-client';
import type { Adapters, EventStoreName } from './adapters.ts';
import type { ServiceName } from '@tradewind/access/service-names.ts';

/** A service with the handler that its port is served by. */
export interface ComposedService {
  service: Service;
  handler: Handler;
  metrics: Registry;
}

export interface ServiceDependencies {
  adapters: Adapters;
  history: ReadModel;
  notifications: NotificationModel;
  provider: PaymentProvider;
  http: HttpClient;
  tokens: TokenVerifier;
  /** Shared secret with which services prove who calls them. */
  secret: string;
  clock: Clock;
  random: Random;
  logger: Logger;
  tracer?: Tracer | undefined;
  /** That of the calls to other services. */
  metrics?: Registry;
  /** Of orders, where they are not the usual ones. */
  settings?: Partial<OrdersSettings>;
}

type ServiceWithHandler = Service & { handler?: Handler };

/** Each service's own composition, given the ports of a topology. */
const serviceFactories: Record<ServiceName, (parts: ServiceDependencies, world: ServiceRuntime) => ServiceWithHandler> =
  {
    customers: (parts, world) => customers(eventSourcedPorts(parts, 'customers'), world),
    inventory: (parts, world) => inventory(eventSourcedPorts(parts, 'inventory'), world),
    payments: (parts, world) => payments({ ...eventSourcedPorts(parts, 'payments'), provider: parts.provider }, world),
    notifications: ({ adapters: { tasks }, notifications: notices }, world) =>
      notifications({ tasks, model: notices }, world),
    'order-history': ({ adapters: { log, parkingLots }, history, http }, world) =>
      orderHistory({ log, lot: parkingLots['order-history'], model: history, http }, world),
    orders: (parts, world) =>
      orders(
        { ...eventSourcedPorts(parts, 'orders'), lot: parts.adapters.parkingLots['orders.saga'], http: parts.http },
        world,
        parts.settings,
      ),
    gateway: ({ http, tokens }, world) => gateway(manifest as GatewayManifest, { http, tokens }, world),
  };

function eventSourcedPorts({ adapters: { stores, log, tasks, wakeup } }: ServiceDependencies, name: EventStoreName) {
  return { store: stores[name], outbox: stores[name], log, tasks, wakeup };
}

/** One service, ready to be started, and the handler of its requests. */
export function createService(name: ServiceName, composition: ServiceDependencies): ComposedService {
  const { clock, random, logger, tracer, metrics = new Registry(), secret } = composition;
  const world = { clock, random, logger, metrics, tracer };
  const service = serviceFactories[name]({ ...composition, http: signCallers(composition.http, secret) }, world);
  return {
    service,
    metrics,
    handler: service.handler ?? verifyCallers(createServiceHandler(service, world), { secret }, world),
  };
}
